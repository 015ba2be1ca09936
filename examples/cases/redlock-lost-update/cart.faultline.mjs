export const tests = {
  // Every item that was added is in the cart.
  cart: {
    actions: { add: (api, id, n) => api.post(`/carts/${id}/items`, { item: n }) },
    read: (api, id) => api.get(`/carts/${id}`),
    always: (cart, calls) => calls.filter((call) => call.ok).every((call) => cart.items.includes(call.n)),
  },
};
