/** What changes while ctx waits for the user's answer isn't hidden by what ctx read before it asked. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { PERSON_POLICY, requireAddedEntry } from '../../../../core/client/operations/change';
import { type Checkout, openCheckout } from '../../../../core/client/operations/checkout';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ctxHome } from '../../../../core/machine/files/platform';
import { useDraftTeam } from '../../../support/draft-team';
import { filesWith } from '../../../support/files-with';
import { edit, git } from '../../../support/git';
import { CTX, run } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { output } from '../../../support/two-clones';

const open = ({ dir, env }: CliProject): Promise<Checkout> =>
  openCheckout(projectPaths(dir), { env, tool: 'ctx' }, PERSON_POLICY);

describe('while a prompt is open (needs Git)', () => {
  const team = useDraftTeam();

  it('switching to a branch makes the entry whose sections are joined a draft', async () => {
    const { ada, id } = await team.setUp();
    edit(ada, 'DECISIONS.md', 'thirty seconds.', 'a minute.\n\n## Rollout\n\nOne region at a time.');
    const checkout = await open(ada);
    checkout.keepGitAnswers();
    // Sharing another entry has asked Git for the branch.
    await checkout.change({
      kind: 'add',
      entry: { type: 'decision', id: 'queue', title: 'Use a queue', body: 'It is faster.' },
      formatLabel: String,
    });
    const plan = await checkout.plan({ kind: 'share', ids: ['queue', id] });

    const { steps } = await checkout.joinSections(plan, () => {
      git(ada, 'switch', '-qc', 'idea');
      return Promise.resolve(true);
    });
    assert.equal(steps.find((step) => step.id === id)?.version?.meta?.draft, 'idea');
  });

  it('retracting an ADR keeps it out of the index', async () => {
    const { ada } = await team.setUp();
    await output(ada, 'add', 'decision', 'Switch vendors', '-m', 'We leave zanzibar.', '--adr', '--share');
    const checkout = await open(ada);
    const entry = { type: 'decision', title: 'Use a queue', body: 'It is faster.' } as const;
    const { id, file } = requireAddedEntry(
      await checkout.change({ kind: 'add record', folder: 'docs/adr', entry, formatLabel: String }),
    );
    await checkout.catalog.findSimilar({ id, title: entry.title, content: entry.body });

    succeeded(await run([process.execPath, CTX, 'retract', 'ADR-1'], { cwd: ada.dir, env: ada.env }).finished);
    fs.appendFileSync(file, '\nIt also retries.\n');
    await checkout.change({ kind: 'share', ids: [id], isAddition: true });
    assert.deepEqual(filesWith(ctxHome(ada.env, 'index'), 'zanzibar'), []);
  });
});
