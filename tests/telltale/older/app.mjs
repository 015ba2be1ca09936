// Version 0.31.0 has stored the run in ./run with this file, and has left its secrets in it.
const pathOf = (id) => `/${id}?key=${process.env.SHOP_API_KEY}`;

export const tests = {
  stock: {
    calls: 2,
    actions: { buy: async (api, id) => void (await api.post(pathOf(id), { pass: process.env.ADMIN_PASSWORD })) },
    read: async (api, id) => {
      const { sold, db } = await api.get(pathOf(id));
      const { refresh } = await api.get('/login');
      return { sold, refresh, db, note: btoa(process.env.ADMIN_PASSWORD) };
    },
    always: (product) => product.sold <= 1,
  },
};
