/* global URLSearchParams */
export const prepare = {
  redmine: [
    'rake db:migrate',
    'rake redmine:load_default_data',
    'rails runner "User.update_all(must_change_passwd: false)"',
  ],
};

export const headers = { accept: 'text/html' };

// A form redirects if it was accepted. Otherwise it comes back, with a message.
export function outcome({ status }, { method }) {
  if (method !== 'GET') return { 302: 'ok', 200: 'refused' }[status];
}

// Opens a page to get a CSRF token, and sends the page's form.
async function submit(api, page, action, fields) {
  const [, token] = /name="csrf-token" content="(.*?)"/.exec(await api.get(page));
  return api.send('POST', action, new URLSearchParams({ authenticity_token: token, ...fields }));
}

export async function login(api) {
  await submit(api, '/login', '/login', { username: 'admin', password: 'admin' });
  await submit(api, '/projects/new', '/projects', { 'project[name]': 'Example', 'project[identifier]': 'example' });
}

/** @type {import('faultline').AppTests} */
export const tests = {
  // Every confirmed note exists.
  notes: {
    setup: async (api, id) => {
      const issues = '/projects/example/issues';
      const created = await submit(api, `${issues}/new`, issues, { 'issue[subject]': id });
      return { id: created.headers.location.split('/').pop() };
    },
    actions: {
      note: async (api, id, n) => {
        await submit(api, `/issues/${id}/edit`, `/issues/${id}`, { _method: 'patch', 'issue[notes]': `Note ${n}` });
      },
    },
    read: async (api, id) => {
      const page = await api.get(`/issues/${id}`);
      return [...page.matchAll(/<p>Note (\d+)<\/p>/g)].map(([, n]) => Number(n));
    },
    always: (notes, calls) => calls.filter((call) => call.ok).every((call) => notes.includes(call.n)),
  },
  // Several visitors ask for the same login, and at most one gets it.
  logins: {
    calls: 4,
    actions: {
      register: async (api, id, n) => {
        await submit(api.as(`visitor${n}`), '/account/register', '/account/register', {
          'user[login]': id,
          'user[password]': 'example-password',
          'user[firstname]': 'Test',
          'user[lastname]': 'Visitor',
          'user[mail]': `${id}-${n}@example.com`,
        });
      },
    },
    read: async (api, id) => {
      const page = await api.get(`/users?status=&name=${id}`);
      return [...page.matchAll(/class="username">.*?>([^<]+)<\/a>/g)].map(([, name]) => name);
    },
    always: (logins) => logins.length <= 1,
  },
};
