// Installs the dependencies for tests and checks, if they are missing.

import { ensureTools } from '../prepare.mjs';

await ensureTools();
