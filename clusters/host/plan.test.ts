import { describe, expect, it } from 'vitest';
import { layoutAlone } from './alone.js';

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

it('prints the names of variables, but not their values', async () => {
  const { lines } = await layoutAlone({ start: 'x', startEnv: { DSN: 'app/tiger@db', MODE: 'fast' } });
  expect(lines).toContain('It gets these variables: DSN, MODE');
  expect(lines.join()).not.toMatch(/tiger|fast/);
});

it('warns of the settings that need a copy', async () => {
  const prepare = [{ service: 'db', line: 'createdb shop' }];
  const { lines } = await layoutAlone({ start: 'x', prepare, startEnv: { DB_PORT: '{db}', FORMAT: '{name} {level}' } });
  expect(lines.filter((line) => line.startsWith('warning'))).toEqual([
    expect.stringContaining('prepare is skipped for db'),
    expect.stringContaining('DB_PORT of startEnv keeps {db} as text'),
  ]);
});
