export const service = 'proxy';
export const outside = { bank: 4000 };

export const tests = {
  debits: {
    setup: (api, id) => api.at('ui').get(`/${id}`),
    actions: { order: (api, id, n) => api.post(`/${id}/${n}`) },
    read: (api, id) => api.at('bank').get(`/${id}`),
    always: (debits) => new Set(debits).size === debits.length,
  },
};
