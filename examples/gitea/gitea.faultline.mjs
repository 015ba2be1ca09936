/* global btoa, crypto, URLSearchParams */
const USER = 'alice';
const PASSWORD = 'example-password';
const REPO = `/api/v1/repos/${USER}/project`;

// Signs up, gets a token, and creates the repository that the rounds share.
export async function login(api) {
  const form = { user_name: USER, email: 'alice@example.com', password: PASSWORD, retype: PASSWORD };
  await api.post('/user/sign_up', new URLSearchParams(form));
  const basic = { Authorization: `Basic ${btoa(`${USER}:${PASSWORD}`)}` };
  const request = { name: crypto.randomUUID(), scopes: ['all'] };
  const token = await api.post(`/api/v1/users/${USER}/tokens`, request, { headers: basic });
  const headers = { Authorization: `token ${token.sha1}` };
  await api.post('/api/v1/user/repos', { name: 'project' }, { headers, answeredBy: 409 });
  return headers;
}

async function newIssue(api, title) {
  const issue = await api.post(`${REPO}/issues`, { title });
  return { id: issue.number };
}

export const tests = {
  // Every confirmed issue exists, with a number of its own.
  issues: {
    setup: (api, title) => api.post(`${REPO}/milestones`, { title }),
    actions: { open: (api, id, n) => api.post(`${REPO}/issues`, { title: `${n}`, milestone: Number(id) }) },
    read: async (api, id) => {
      const issues = await api.get(`${REPO}/issues?milestones=${id}`);
      return issues.map((issue) => ({ n: Number(issue.title), number: issue.number }));
    },
    always: (issues, calls) =>
      new Set(issues.map((issue) => issue.number)).size === issues.length &&
      calls.filter((call) => call.ok).every((call) => issues.some((issue) => issue.n === call.n)),
  },
  // A milestone counts its closed issues.
  milestones: {
    calls: 4,
    setup: (api, title) => api.post(`${REPO}/milestones`, { title }),
    actions: {
      openAndClose: async (api, id, n) => {
        const issue = await api.post(`${REPO}/issues`, { title: `${n}`, milestone: Number(id) });
        await api.patch(`${REPO}/issues/${issue.number}`, { state: 'closed' });
      },
    },
    read: async (api, id) => ({
      counted: (await api.get(`${REPO}/milestones/${id}`)).closed_issues,
      listed: (await api.get(`${REPO}/issues?milestones=${id}&state=closed`)).length,
    }),
    eventually: ({ counted, listed }) => counted === listed,
  },
  // An issue counts its comments. Rounds are short, because each later comment repairs the count.
  comments: {
    calls: 4,
    setup: newIssue,
    actions: { comment: (api, id, n) => api.post(`${REPO}/issues/${id}/comments`, { body: `${n}` }) },
    read: async (api, id) => ({
      counted: (await api.get(`${REPO}/issues/${id}`)).comments,
      listed: (await api.get(`${REPO}/issues/${id}/comments`)).length,
    }),
    eventually: ({ counted, listed }) => counted === listed,
  },
  // A user is assigned to an issue at most once.
  assignees: {
    setup: newIssue,
    actions: {
      assign: (api, id) => api.patch(`${REPO}/issues/${id}`, { assignees: [USER] }),
      unassign: (api, id) => api.patch(`${REPO}/issues/${id}`, { assignees: [] }),
    },
    read: async (api, id) => (await api.get(`${REPO}/issues/${id}`)).assignees?.map((user) => user.login) ?? [],
    always: (names) => names.length <= 1,
  },
  // A name is given to only one organization.
  names: {
    actions: { claim: (api, id) => api.post('/api/v1/orgs', { username: id }) },
    read: (api, id) => api.get(`/api/v1/orgs/${id}`, { answeredBy: 404 }),
    always: (_, calls) => calls.filter((call) => call.ok).length <= 1,
  },
};
