// Run by `.ci/run`: the README's test command, then all other tests that a change can break, at small size. It needs
// root on Linux.
import { installMissing } from './debian.mjs';
import { CI } from './plan.mjs';
import { checkNode, ensureTools, root } from './prepare.mjs';
import { check, close, counted, runSuites } from './suites.mjs';

process.chdir(root);
checkNode();
/** Tests that need these programs are listed as not run if they are missing. */
const unmet = installMissing({ jq: 'jq', pg_ctlcluster: 'postgresql', 'firefox-esr': 'firefox-esr' });
if (unmet !== undefined) console.log(unmet);

// It also installs and builds what most others use.
const tested = await runSuites([{ name: 'npm test', run: () => counted('npm test', 'npm', ['test', '--silent']) }]);
await ensureTools();
const others = await runSuites(CI);
// Runs alone, because it builds `dist/`, which the others use.
const tour = await runSuites([{ name: 'the tour', run: () => check('the tour', 'npm', ['start', '--silent']) }]);
close([...tested, ...others, ...tour]);
