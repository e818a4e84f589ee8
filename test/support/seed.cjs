// Sets a fixed seed for property tests, so that failures are reproducible. `npm run campaign` overrides the seed.
const { configureGlobal } = require('fast-check');
configureGlobal({ seed: Number(process.env.CTX_SEED ?? 1) });
