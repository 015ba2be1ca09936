const API = '/api/2.0/mlflow';

async function setup(api, name) {
  await api.post(`${API}/registered-models/create`, { name });
  await api.post(`${API}/model-versions/create`, { name, source: 's3://models/first' });
  await api.post(`${API}/model-versions/create`, { name, source: 's3://models/second' });
}

function promote(api, name, version) {
  const transition = { name, version, stage: 'Production', archive_existing_versions: true };
  return api.post(`${API}/model-versions/transition-stage`, transition);
}

async function read(api, name) {
  const { model_versions: versions } = await api.get(`${API}/model-versions/search?filter=name='${name}'`);
  return versions.map(({ version, current_stage: stage, source }) => ({ version, stage, source }));
}

/** @type {import('faultline').AppTests} */
export const tests = {
  stages: {
    setup,
    actions: { promote: (api, name, n) => promote(api, name, n % 2 ? '1' : '2') },
    read,
    always: (versions) => versions.filter(({ stage }) => stage === 'Production').length <= 1,
  },
  deletion: {
    setup,
    actions: {
      promote: (api, name) => promote(api, name, '2'),
      remove: (api, name) => api.delete(`${API}/model-versions/delete`, { name, version: '2' }),
    },
    read,
  },
};

// The database that the README creates.
export const mayReach = ['localhost:5432'];
