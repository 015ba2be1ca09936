// Tests the edits and deletions of MediaWiki's Action API. See README.md.
let csrfToken;

const fields = (params) => new URLSearchParams({ format: 'json', formatversion: 2, ...params });
const query = async (api, params) => (await api.get(`/api.php?${fields({ action: 'query', ...params })}`)).query;
const post = (api, params) => api.post('/api.php', fields(params));
const edit = (api, title, params) => post(api, { action: 'edit', title, ...params, token: csrfToken });

/** MediaWiki answers with status 200 whatever has happened. */
export function outcome({ body }) {
  const code = body?.error?.code;
  if (code === undefined) return undefined;
  return code.startsWith('internal_api_error') ? 'unknown' : 'refused';
}

export async function login(api) {
  const { logintoken } = (await query(api, { meta: 'tokens', type: 'login' })).tokens;
  await post(api, { action: 'login', lgname: 'Admin', lgpassword: process.env.PASSWORD, lgtoken: logintoken });
  csrfToken = (await query(api, { meta: 'tokens' })).tokens.csrftoken;
}

async function textOf(api, titles) {
  const { pages } = await query(api, { prop: 'revisions', rvprop: 'content', rvslots: 'main', titles });
  return pages[0].revisions?.[0].slots.main.content ?? '';
}

const hasEveryEdit = (text, calls) => calls.every((call) => !call.ok || text.includes(`[${call.n}]`));

/** @type {import('faultline').AppTests} */
export const tests = {
  appendtext: {
    setup: (api, title) => edit(api, title, { text: 'start' }),
    actions: { append: (api, title, n) => edit(api, title, { appendtext: ` [${n}]` }) },
    read: textOf,
    always: hasEveryEdit,
  },
  createonly: {
    actions: { create: (api, title, n) => edit(api, title, { text: `[${n}]`, createonly: 1 }) },
    read: textOf,
    always: hasEveryEdit,
  },
  deletion: {
    setup: (api, title) => edit(api, title, { text: 'start' }),
    actions: {
      edit: (api, title, n) => edit(api, title, { text: `[${n}]`, nocreate: 1 }),
      remove: (api, title) => post(api, { action: 'delete', title, token: csrfToken }),
    },
    read: textOf,
    always: (text, calls) => text === '' || !calls.some((call) => call.action === 'remove' && call.ok),
  },
};

// The database that the README creates.
export const mayReach = ['localhost:5432', 'localhost:3306'];
