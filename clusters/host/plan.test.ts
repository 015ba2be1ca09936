import { describe, expect, it } from 'vitest';
import { layoutAlone } from './alone.js';
import { layoutWithCopy } from './with-copy.js';

describe('the description of a start', () => {
  it.each([
    ['node api.js --secret kq81zzv', 'node api.js --secret ***'],
    ['node api.js --password hunter', 'node api.js --password ***'],
    ['node api.js --api-key=w7r2mmx', 'node api.js --api-key=***'],
    ['mysql -pj4n8ccd shop', 'mysql -p*** shop'],
    ["API_TOKEN='u3 v9' npm start", "API_TOKEN='***' npm start"],
    ['node api.js --secret $SECRET -p 3000', 'node api.js --secret $SECRET -p 3000'],
  ])('shows %s as %s', async (line, shown) => {
    const { lines } = await layoutAlone({ start: 'npm start', prepare: [{ line }] });
    expect(lines).toContain(`Prepared on this machine with: ${shown}`);
  });
});

it('refuses a command that calls the engine beside a copy', async () => {
  const deployment = { compose: ['compose.yaml'], start: 'docker compose up -d && npm start' };
  await expect(layoutWithCopy(deployment, new AbortController().signal)).rejects.toThrow('your own containers');
});

it('warns of the settings that need a copy', async () => {
  const prepare = [{ service: 'db', line: 'createdb shop' }];
  const { lines } = await layoutAlone({ start: 'x', prepare, startEnv: { DB_PORT: '{db}', FORMAT: '{name} {level}' } });
  expect(lines.filter((line) => line.startsWith('warning'))).toEqual([
    expect.stringContaining('prepare is skipped for db'),
    expect.stringContaining('DB_PORT of startEnv keeps {db} as text'),
  ]);
});
