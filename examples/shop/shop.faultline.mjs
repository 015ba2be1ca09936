// Each test is played in many short rounds. A round has a new `id`, and `n` numbers its calls from 1.
export const tests = {
  // Three items are sold at most three times.
  stock: {
    setup: (api, id) => api.put(`/products/${id}`, { stock: 3 }),
    actions: { buy: (api, id) => api.post(`/products/${id}/buy`) },
    read: (api, id) => api.get(`/products/${id}`),
    always: (product) => product.sold <= 3,
    sometimes: (product) => product.stock === 0,
  },
  // Every item that was added is in the cart.
  cart: {
    actions: { add: (api, id, n) => api.post(`/carts/${id}/items`, { item: n }) },
    read: (api, id) => api.get(`/carts/${id}`),
    always: (cart, calls) => calls.filter((call) => call.ok).every((call) => cart.items.includes(call.n)),
  },
  // A transfer neither makes nor loses money.
  transfers: {
    setup: (api, id) => api.put(`/customers/${id}/accounts`, { credit: 1000, giftCard: 0 }),
    actions: {
      transfer: (api, id, n) => api.post(`/customers/${id}/transfers`, { from: 'credit', to: 'giftCard', amount: n }),
    },
    read: (api, id) => api.get(`/customers/${id}/accounts`),
    always: (accounts) => accounts.credit + accounts.giftCard === 1000,
  },
  // No two invoices have the same number. A 423 means "locked": the call did nothing.
  invoices: {
    actions: { issue: (api, id) => api.post(`/customers/${id}/invoices`, {}, { refusedBy: 423 }) },
    read: (api, id) => api.get(`/customers/${id}/invoices`),
    always: (numbers) => new Set(numbers).size === numbers.length,
  },
  // Every order is shipped in the end.
  orders: {
    actions: { order: (api, id, n) => api.put(`/customers/${id}/orders/${n}`) },
    read: (api, id) => api.get(`/customers/${id}/orders`),
    eventually: (orders) => orders.every((order) => order.shipped),
  },
  // A charge counts once, however often it is sent. A model says what the answers would be, one call at a time.
  charges: {
    retry: true,
    actions: { charge: (api, id, n) => api.post(`/customers/${id}/charges`, { amount: n }) },
    read: (api, id) => api.get(`/customers/${id}/charges`),
    model: class {
      total = 0;
      charge(n) {
        this.total += n;
      }
      read() {
        return this.total;
      }
    },
  },
  // A read returns the latest price.
  prices: {
    actions: { change: (api, id, n) => api.put(`/products/${id}/price`, { price: n }) },
    read: (api, id) => api.get(`/products/${id}/price`),
    model: class {
      price = null;
      change(n) {
        this.price = n;
      }
      read() {
        return { price: this.price };
      }
    },
  },
};
