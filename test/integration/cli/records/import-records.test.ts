/** A record keeps its status, number and links from the import to a reader in another project. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { findLinkedPaths } from '../../../../core/model/context-files/linked-paths';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../../support/projects';
import { secretSamples } from '../../../support/secret-samples';
import { hasTerminal, onTerminal } from '../../../support/terminal';

interface Listed {
  readonly id: string;
  readonly title: string;
  readonly content: string;
  readonly standing: string;
}

const BODY = '\n\n## Context\n\nIt was slow.\n\n## Decision\n\nExport it.';

describe('importing records', () => {
  let hub: HubProcess;
  let project: CliProject;
  const put = (files: Record<string, string>): void => {
    fs.mkdirSync(path.join(project.dir, 'adr'), { recursive: true });
    for (const [name, text] of Object.entries(files)) fs.writeFileSync(path.join(project.dir, 'adr', name), text);
  };
  const list = async (reader = project): Promise<Listed[]> => {
    const { stdout } = succeeded(await reader.ctx(['list', 'decision', '--all', '--json']));
    return (JSON.parse(stdout) as { entries: Listed[] }).entries.toSorted((a, b) => a.title.localeCompare(b.title));
  };

  before(async () => (hub = await startHub()));
  beforeEach(async () => (project = await newProject('alpha')));
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it("labels a copy whose status it can't read, and doesn't call a list of choices accepted", async () => {
    const statuses = [
      '{proposed | rejected | superseded by ADR-0123}',
      'Proposed | Accepted',
      'Mothballed',
      'Accepted',
    ];
    put(
      Object.fromEntries(
        statuses.map((status, index) => [`0${index + 1}-a.md`, `# Step ${index}\n\nStatus: ${status}${BODY}`]),
      ),
    );
    const { stderr } = await project.ctx(['import', 'adr']);
    assert.match(stderr, /the status "\{proposed .*" was not recognized/);
    const { stdout } = await project.ctx(['list', 'decision']);
    assert.deepEqual(stdout.match(/(?<=\[check status\] Step )\d/g)?.sort(), ['0', '1', '2']);
    assert.match(stdout, /says: "\{proposed/);
  });

  it('keeps each status, warns about an unknown one, and names the files that it rejects', async () => {
    put({
      '01-a.md': `---\nstage: discontinued # Is it?\n---\n\n# Aa${BODY}`,
      '02-b.rst':
        'Bb\n====\n\n.. list-table::\n\n   * - Status\n     - Replaced\n\nDecision\n--------\n\nExport it.\n\n.. hidden',
      '03-c.adoc': '= Cc\n\n[cols="2"]\n|===\n|Status\n|Withdrawn\n|===\n\n== Decision\n\nExport it.\n// hidden',
      '04-d.md': `# Dd\n\n<table><tr><th>Status</th><td>Rejected</td></tr></table>${BODY}`,
      '05-e.md': `---\nstage: mothballed\n---\n\n# Ee${BODY}`,
      '06-f.md': `---\nstage: released\n---\n\n# Ff${BODY}`,
      '07-broken.adoc': '= Broken\n\n////\nhidden',
      '08-secret.md': `# Secret${BODY}\n\n${secretSamples(0)[0]?.text ?? ''}`,
    });
    const reader = await newProject('beta');
    for (const member of [project, reader]) await connect(member, hub);
    const { code, stderr } = await project.ctx(['import', 'adr', '--share']);
    assert.equal(code, 65);
    assert.deepEqual(stderr.match(/\S+: the status "\w+" was not recognized/g), [
      'adr/05-e.md: the status "Mothballed" was not recognized',
    ]);
    assert.match(stderr, /adr\/07-broken\.adoc: The comment on line 3 is never closed/);
    assert.match(stderr, /secret_found\): adr\/08-secret\.md: /);
    const entries = await list(reader);
    assert.deepEqual(
      entries.map(({ standing, content }) => `${standing} ${/\*\*Status\*\*: (.*)/.exec(content)?.[1] ?? ''}`),
      ['past Discontinued', 'past Replaced', 'past Withdrawn', 'past Rejected', 'holds Mothballed', 'holds Released'],
    );
    assert.doesNotMatch(JSON.stringify(entries), /hidden/);
  });

  it('resolves links as a code host does, and keeps a number that only the heading has', async () => {
    const links = [
      '<img src="img/a b.png"> [b](b(1).md) [![c](c.png)](../d.md) [e](<e f.md>) [notes](NOTES)',
      "[g](it's.md) `[h](h.md)` handlers[0](event)",
    ];
    put({ 'queue.md': `# ADR-12: Queue${BODY}\n\n${links.join('\n')}`, NOTES: '' });
    succeeded(await project.ctx(['import', 'adr/queue.md']));
    const { content } = (await list())[0] ?? assert.fail();
    const paths = [...findLinkedPaths(content).values()].flatMap((link) =>
      link.isUncertain === true ? [] : link.path,
    );
    for (const file of ['adr/img/a b.png', 'adr/b(1).md', 'adr/c.png', 'd.md', 'adr/e f.md', "adr/it's.md"])
      assert.ok(paths.includes(file), `${file} in ${content}`);
    assert.match(content, /notes \(adr\/NOTES\)[^]*`\[h\]\(h\.md\)` handlers\[0\]\(event\)[^]*\*\*Record\*\*: ADR-12/);
  });

  it("resolves an Antora page's links from its module's folders", async () => {
    const files = {
      'pages/adr/1-a.adoc': '= A\n\n== Decision\n\nSee xref:adr/2-b.adoc[] and image:c.png[].',
      'pages/adr/2-b.adoc': '',
      'images/c.png': '',
    };
    for (const [name, text] of Object.entries(files)) {
      const file = path.join(project.dir, 'modules/m', name);
      fs.mkdirSync(path.dirname(file), { recursive: true });
      fs.writeFileSync(file, text);
    }
    succeeded(await project.ctx(['import', 'modules/m/pages/adr/1-a.adoc']));
    const { content } = (await list())[0] ?? assert.fail();
    assert.match(content, /modules\/m\/pages\/adr\/2-b\.adoc and modules\/m\/images\/c\.png/);
  });

  it('leaves a current record that 0.5.0 called "Accepted" unchanged', async () => {
    put({ 'a.md': `---\nstage: released\n---\n\n# ADR-7: Export${BODY}` });
    succeeded(await project.ctx(['import', 'adr']));
    const oldText = project.read('DECISIONS.md').replace('Released', 'Accepted').replace('**Record**: ADR-7\n\n', '');
    fs.writeFileSync(project.file('DECISIONS.md'), oldText);
    assert.match(succeeded(await project.ctx(['import', 'adr'])).stdout, /0 entries, 1 already imported/);
    assert.equal(project.read('DECISIONS.md'), oldText);
  });

  it('shows a record in a pager if it is longer than the terminal (needs a pseudoterminal)', async function () {
    if (!hasTerminal) this.skip();
    put({ '01-a.md': `# Export${BODY}` });
    succeeded(await project.ctx(['import', 'adr']));
    const { id } = (await list())[0] ?? assert.fail();
    const show = async (env: Record<string, string>): Promise<string> =>
      succeeded(
        await onTerminal(['show', id], {
          cwd: project.dir,
          env: { ...project.env, TERM: 'xterm', PAGER: 'sed s/^/paged:/', ...env },
        }),
      ).stdout;
    assert.match(await show({ LINES: '5' }), /paged:.*slow/);
    const electronEnv = { ELECTRON_RUN_AS_NODE: '1', PAGER: 'sed "s/^/paged[$ELECTRON_RUN_AS_NODE]/"' };
    assert.match(await show({ LINES: '5', ...electronEnv }), /paged\[\].*slow/);
    for (const env of [{ LINES: '50' }, { LINES: '5', CTX_PAGER: '' }])
      assert.match(await show(env), /^(?!paged).*slow/m);
    assert.match(await show({ LINES: '5', PAGER: 'no-such-pager' }), /could not be started[^]*slow/);
  });
});
