// Users can be listed only with the master key.
export const headers = { 'x-parse-application-id': 'app', 'x-parse-master-key': 'master' };

const spellingsOf = (name) => [name, name.toUpperCase()];

/** @type {import('faultline').AppTests} */
export const tests = {
  usernames: {
    actions: {
      signUp: (api, name, n) => api.post('/users', { username: spellingsOf(name)[n % 2], password: 'secret' }),
    },
    async read(api, name) {
      const where = JSON.stringify({ username: { $in: spellingsOf(name) } });
      const { results } = await api.get(`/users?${new URLSearchParams({ where })}`);
      return results.map((user) => user.username);
    },
    always: (names) => names.length <= 1,
  },
};

// The database that the README creates.
export const mayReach = ['localhost:5432'];
