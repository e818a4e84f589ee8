// `npm run types`: checks types with TypeScript 7, which is several times faster than version 6. Version 6 is installed
// too, because some tests use its compiler API.

import { ensureTools, runOrExit } from '../prepare.mjs';

await ensureTools();
// The web UI and its tests are a separate project, because they use the DOM types.
for (const project of ['tsconfig.json', 'test/integration/web'])
  runOrExit(process.execPath, ['node_modules/@typescript/native/bin/tsc', '--project', project]);
