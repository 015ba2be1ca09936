import fc from 'fast-check';

// Property tests try the same cases in every run. PROPERTY_SEED=2 npm test tries others.
fc.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
