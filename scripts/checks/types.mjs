// `npm run types`: checks types.

import { ensureTools, runOrExit } from '../prepare.mjs';

await ensureTools();
// The web UI and its tests are a separate project, because they use the DOM types.
for (const project of ['tsconfig.json', 'test/integration/web'])
  runOrExit(process.execPath, ['node_modules/typescript/bin/tsc', '--project', project]);
