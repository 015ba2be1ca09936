// A test of an application that is compared with its serial orders.
export const tests = {
  cart: {
    actions: {
      add: (api, id, n) => api.post(`/carts/${id}/items`, { item: n }),
      empty: (api, id) => api.delete(`/carts/${id}`),
    },
    read: (api, id) => api.get(`/carts/${id}`),
  },
};
