export const prepare = { vendure: 'node shop/populate.mjs' };

const LOGIN = `mutation Login { login(username: "admin", password: "example-password") { __typename } }`;
const NEW_CUSTOMER = `mutation NewCustomer($email: String!) {
  createCustomer(input: { emailAddress: $email, firstName: "Test", lastName: "Customer" }) { ... on Customer { id } }
}`;
const ADD_NOTE = `mutation AddNote($id: ID!, $note: String!) {
  addNoteToCustomer(input: { id: $id, note: $note, isPublic: false }) { id }
}`;
const NOTES = `query Notes($id: ID!) { customer(id: $id) { history { items { data } } } }`;
const ADD_MUG = `mutation AddMug { addItemToOrder(productVariantId: 1, quantity: 1) { __typename } }`;
const CART = `query Cart { activeOrder { totalQuantity } }`;

const admin = (api, query, variables) => api.post('/admin-api', { query, variables });
const shopper = (api, query) => api.as('shopper').post('/shop-api', { query });

export async function login(api) {
  await admin(api, LOGIN);
}

// Vendure reports a refusal, such as "out of stock", as a result of another type.
export function outcome({ body }) {
  if (body?.data?.addItemToOrder?.__typename.endsWith('Error')) return 'refused';
}

/** @type {import('faultline').AppTests} */
export const tests = {
  // Every confirmed note exists.
  notes: {
    setup: async (api, id) => {
      const { data } = await admin(api, NEW_CUSTOMER, { email: `${id}@example.com` });
      return { id: data.createCustomer.id };
    },
    actions: { note: (api, id, n) => admin(api, ADD_NOTE, { id, note: `${n}` }) },
    read: async (api, id) => {
      const { data } = await admin(api, NOTES, { id });
      return data.customer.history.items.map((item) => Number(item.data.note));
    },
    always: (notes, calls) => calls.filter((call) => call.ok).every((call) => notes.includes(call.n)),
  },
  // A cart holds the mug that opened it, and every mug that was added.
  cart: {
    setup: (api) => shopper(api, ADD_MUG),
    actions: { add: (api) => shopper(api, ADD_MUG) },
    read: async (api) => (await shopper(api, CART)).data.activeOrder.totalQuantity,
    always: (mugs, calls) => mugs >= 1 + calls.filter((call) => call.ok).length,
  },
};
