export const tests = {
  stock: {
    actions: { buy: (api, id) => api.post(`/products/${id}`) },
    read: (api, id) => api.get(`/products/${id}`),
    always: (product) => product.sold <= 3,
  },
};
