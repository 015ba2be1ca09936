// The tests of an application, with a rule for every moment and one for the end.
export const tests = {
  stock: {
    setup: (api, id) => api.put(`/products/${id}`, { stock: 3 }),
    actions: { buy: (api, id) => api.post(`/products/${id}/buy`) },
    read: (api, id) => api.get(`/products/${id}`),
    always: (product) => product.sold <= 3,
  },
  orders: {
    actions: { order: (api, id, n) => api.put(`/customers/${id}/orders/${n}`) },
    read: (api, id) => api.get(`/customers/${id}/orders`),
    eventually: (orders) => orders.every((order) => order.shipped),
  },
};
