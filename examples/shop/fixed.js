const FEATURES = ['stock', 'cart', 'transfers', 'orders', 'invoices', 'charges', 'prices'];

const names = (process.env.FIXED ?? '').split(/[ ,]+/).filter((name) => name !== '');
for (const name of names) {
  if (name !== 'all' && !FEATURES.includes(name)) {
    throw new Error(`FIXED names "${name}". Choose from: all, ${FEATURES.join(', ')}.`);
  }
}

/** Whether the variable FIXED switches this feature to its fix. */
export const isFixed = (feature) => names.includes('all') || names.includes(feature);
