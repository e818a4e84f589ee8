/** `ctx import` copies a project's existing notes into its ctx files without duplicates, and shares them on request. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startHub } from '../../../support/hub-process';
import { removeTempDirs, withSlashes } from '../../../support/processes';
import {
  connect,
  DECISION_FIELDS,
  logOf,
  newProject,
  projectAt,
  succeeded,
  type CliProject,
} from '../../../support/projects';
import { scaled } from '../../../support/scale';
import { secretSamples } from '../../../support/secret-samples';

const record = (number: number, title: string, date: string, context = 'Reasons.'): string =>
  `# ${number}. ${title}\n\nDate: ${date}\n\n## Status\n\nAccepted\n\n## Context\n\n${context}\n\n## Decision\n\nWe do.\n\n` +
  `## Consequences\n\nWork.\n\n## Cost\n\nNone.\n`;

interface Answer {
  readonly kind: string;
  readonly dry_run: boolean;
  readonly entries: readonly {
    readonly id: string;
    readonly source: string;
    readonly added: boolean;
  }[];
  readonly left: readonly { readonly source: string; readonly reason: string }[];
  readonly shares?: readonly { readonly state: string; readonly code?: string }[];
}

describe('ctx import', () => {
  let project: CliProject;

  const put = (name: string, text: string | Buffer): void => {
    const file = path.join(project.dir, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
  };
  const titles = (): string[] =>
    [...project.read('DECISIONS.md').matchAll(/^## \[(\d{4}-\d\d-\d\d)\S*\] (.*)$/gm)].map(
      ([, date = '', title = '']) => `${date} ${title}`,
    );
  const answer = (text: string): Answer => JSON.parse(text) as Answer;

  beforeEach(async () => {
    project = await newProject('alpha');
    put('docs/adr/0001-use-utc.md', record(1, 'Use UTC', '2020-01-01'));
    put('docs/adr/0002-use-tabs.md', record(2, 'Use tabs', '2021-01-01'));
    put('docs/adr/README.md', '# Decisions\n\nSee the files.\n');
  });
  after(removeTempDirs);

  it('imports a folder of records in date order among existing entries, and is idempotent', async () => {
    put('docs/adr/0003-use-go.md', record(3, 'Use Go', '2999-01-01'));
    succeeded(await project.ctx(['add', 'decision', 'Written by hand', ...DECISION_FIELDS]));
    const first = succeeded(await project.ctx(['import', 'docs/adr']));
    assert.match(
      withSlashes(first.stdout),
      /Added decision to \.context\/DECISIONS\.md: Use UTC \(from docs\/adr\/0001-use-utc\.md\)/,
    );
    assert.match(first.stdout, /^Added 3 entries\.$/m);
    assert.match(first.stderr, /note: docs\/adr\/README\.md: No decision records/);
    const [today = ''] = titles()[1]?.split(' ') ?? [];
    assert.deepEqual(titles(), [
      '2999-01-01 Use Go',
      `${today} Written by hand`,
      '2021-01-01 Use tabs',
      '2020-01-01 Use UTC',
    ]);
    const text = project.read('DECISIONS.md');
    assert.match(text, /\*\*Cost\*\*: None\.\n\n\*\*Source\*\*: docs\/adr\/0001-use-utc\.md/);
    const again = succeeded(await project.ctx(['import', 'docs/adr', 'docs/adr/0001-use-utc.md']));
    assert.match(again.stdout, /^Added 0 entries, 3 already imported\.$/m);
    assert.equal(project.read('DECISIONS.md'), text);
  });

  it('--dry-run works before "ctx init"', async () => {
    fs.rmSync(path.join(project.dir, '.context'), { recursive: true });
    for (const paths of [['docs/adr'], []])
      assert.match(succeeded(await project.ctx(['import', ...paths, '--dry-run'])).stdout, /\b2 (?:new|entries)/);
    assert.deepEqual(fs.readdirSync(project.dir), ['docs']);
  });

  it('--dry-run shows the exact text, and writes nothing', async () => {
    const before = project.read('DECISIONS.md');
    const shown = succeeded(await project.ctx(['import', 'docs/adr/0001-use-utc.md', '--dry-run'])).stdout;
    assert.equal(project.read('DECISIONS.md'), before);
    const entry =
      /(## \[2020-01-01\] Use UTC[\s\S]*0001-use-utc\.md)\n\nWould add 1 entry\. Nothing was written\.\n$/.exec(
        shown,
      )?.[1];
    assert.ok(entry !== undefined, shown);
    succeeded(await project.ctx(['import', 'docs/adr/0001-use-utc.md']));
    assert.ok(project.read('DECISIONS.md').includes(entry));
  });

  it('combines a topic heading and the line below it into a rule, and keeps a self-contained heading', async () => {
    put('AGENTS.md', '# A\n\n## Build\n\nRun `make` first.\n\n## Prices are never floats\n\nCents do not round.\n');
    succeeded(await project.ctx(['import', 'AGENTS.md']));
    const { entries } = JSON.parse(succeeded(await project.ctx(['list', 'convention', '--json'])).stdout) as {
      entries: readonly { content: string }[];
    };
    assert.deepEqual(
      entries.map(({ content }) => content),
      ['Build: Run `make` first.', 'Prices are never floats\n\nCents do not round.'],
    );
  });

  it('imports conventions from AGENTS.md, except for the instructions that ctx added', async () => {
    put('AGENTS.md', '# Agents\n\n## Style\n\n- Two spaces\n- Names say units\n');
    succeeded(await project.ctx(['agent', '--install']));
    succeeded(await project.ctx(['import', 'AGENTS.md']));
    assert.match(project.read('CONVENTIONS.md'), /## Style\n\n- Two spaces <!--.*-->\n- Names say units <!--.*-->\n$/);
  });

  it('imports a file once if a link in the project points to it (needs POSIX symlinks)', async function () {
    if (process.platform === 'win32') this.skip();
    put('AGENTS.md', '# Agents\n\n## Style\n\n- Two spaces\n');
    fs.symlinkSync('AGENTS.md', path.join(project.dir, 'CLAUDE.md'));
    const first = succeeded(await project.ctx(['import', 'CLAUDE.md', 'AGENTS.md', '--json']));
    assert.deepEqual(
      answer(first.stdout).entries.map(({ source, added }) => ({ source, added })),
      [{ source: 'AGENTS.md', added: true }],
    );
    const outside = path.join(project.dir, '..', 'elsewhere.md');
    fs.writeFileSync(outside, '# Elsewhere\n\n## Context\n\nPrivate.\n');
    fs.symlinkSync(outside, path.join(project.dir, 'GEMINI.md'));
    const refused = await project.ctx(['import', 'GEMINI.md']);
    assert.equal(refused.code, 65);
    assert.match(refused.stderr, /GEMINI\.md: it is a symbolic link/);
  });

  it('strips terminal color codes from pasted text', async () => {
    put(
      'docs/adr/0003-go.md',
      record(3, '\u001B[1;32mUse Go\u001B[0m', '2022-01-01').replace('## Status', '\u001B[33m## Status\u001B[0m'),
    );
    succeeded(await project.ctx(['import', 'docs/adr/0003-go.md']));
    assert.deepEqual(titles(), ['2022-01-01 Use Go']);
    assert.match(project.read('DECISIONS.md'), /\n\*\*Status\*\*: Accepted\n/);
  });

  it('does not import an empty file as a decision', async () => {
    put('docs/adr/0003-later.md', '\n');
    const finished = succeeded(await project.ctx(['import', 'docs/adr']));
    assert.match(finished.stderr, /note: docs\/adr\/0003-later\.md: No decision records/);
    assert.equal(titles().length, 2);
  });

  it('reports what it cannot import, imports the rest, and exits with 65', async () => {
    put('docs/adr/0003-latin.md', Buffer.from('# 3. Caf\xe9\n\n## Context\n\nx\n', 'latin1'));
    put('docs/adr/0004-open.md', record(4, 'Open', '2022-01-01', '```\nnever closed'));
    put('docs/adr/0005-yaml.md', '---\nstatus: [\n---\n\n# Five\n\n## Context\n\nx\n');
    const finished = await project.ctx(['import', 'docs/adr', '--json']);
    assert.equal(finished.code, 65);
    const { kind, entries, left } = answer(finished.stdout);
    assert.deepEqual([kind, entries.length], ['imported', 3]);
    const reasons = Object.fromEntries(left.map(({ source, reason }) => [path.basename(source), reason]));
    assert.match(reasons['0003-latin.md'] ?? '', /not UTF-8/);
    assert.match(project.read('DECISIONS.md'), /never closed/);
    assert.match(reasons['0005-yaml.md'] ?? '', /not valid YAML/);
    assert.equal(titles().length, 3);
    assert.match((await project.ctx(['import', 'docs/adr/README.md'])).stderr, /No decision records/);
    const missing = await project.ctx(['import', 'docs/nothing']);
    assert.deepEqual([missing.code, missing.stdout], [74, '']);
    assert.match(withSlashes(missing.stderr), /docs\/nothing: no such file or folder/);
    assert.equal((await project.ctx(['import', '.context/DECISIONS.md'])).code, 64);
    assert.equal((await project.ctx(['import'])).code, 0);
  });

  it('imports thousands of sections in one write, and reimports them just as fast', async () => {
    const count = scaled(4_000, 20_000);
    const sections = Array.from(
      { length: count },
      (_, at) => `## Section ${at}\n\n${at % 2 === 0 ? '- ' : ''}Rule ${at} holds.\n`,
    );
    put('AGENTS.md', sections.join('\n'));
    const first = succeeded(await project.ctx(['import', 'AGENTS.md']));
    assert.match(first.stdout, new RegExp(`^Added ${count} entries\\.$`, 'm'));
    const text = project.read('CONVENTIONS.md');
    const again = succeeded(await project.ctx(['import', 'AGENTS.md']));
    assert.match(again.stdout, new RegExp(`^Added 0 entries, ${count} already imported\\.$`, 'm'));
    assert.equal(project.read('CONVENTIONS.md'), text);
  });

  it('keeps decisions with the same name intact when their folders are renamed', async () => {
    for (const name of ['a', 'b'])
      put(`services/${name}/adr/0001-record.md`, record(1, 'Record decisions', '2020-01-01', `For ${name}.`));
    succeeded(await project.ctx(['import', 'services']));
    fs.renameSync(path.join(project.dir, 'services'), path.join(project.dir, 'apps'));
    succeeded(await project.ctx(['import', 'apps']));
    const text = project.read('DECISIONS.md');
    assert.equal(text.split('## [').length, text.split(/^## \[/m).length, 'each heading has its own line');
    for (const name of ['a', 'b']) assert.ok(text.includes(`For ${name}.`));
  });

  it('does not let a new duplicate heading overwrite the ones below it', async () => {
    const rules = (...names: readonly string[]): string =>
      ['# Rules', ...names.flatMap((name) => [`## ${name}`, '### Errors', `${name} errors have a code.`])].join('\n\n');
    put('AGENTS.md', rules('API', 'DB'));
    succeeded(await project.ctx(['import', 'AGENTS.md']));
    const before = project.read('CONVENTIONS.md').split(/^(?=- |## )/m);
    put('AGENTS.md', rules('Auth', 'API', 'DB'));
    assert.match(
      succeeded(await project.ctx(['import', 'AGENTS.md'])).stdout,
      /^Added 1 entry, 2 already imported\.$/m,
    );
    const after = project.read('CONVENTIONS.md');
    for (const entry of before) assert.ok(after.includes(entry.trim()), entry);
    assert.match(after, /Auth errors have a code/);
  });

  it('converts a handwritten project file to entries, and keeps the original text next to it', async () => {
    const text = '# Decisions\n\n## Use Postgres\n\nWe need transactions.\n\n## Money is in cents\n\nFloats round.\n';
    for (const args of [['.context/DECISIONS.md'], ['--yes']]) {
      fs.rmSync(path.join(project.dir, 'docs'), { recursive: true, force: true });
      for (const name of ['DECISIONS-by-hand.md', 'imported.jsonl']) {
        fs.rmSync(path.join(project.dir, '.context', name), { force: true });
      }
      put('.context/DECISIONS.md', text);
      const shown = succeeded(await project.ctx(['import', ...args, '--dry-run']));
      assert.match(shown.stdout, /Use Postgres|2 decisions/);
      assert.equal(project.read('DECISIONS.md'), text);
      succeeded(await project.ctx(['import', ...args]));
      assert.deepEqual(
        titles()
          .map((title) => title.slice(11))
          .sort(),
        ['Money is in cents', 'Use Postgres'],
      );
      assert.equal(project.read('DECISIONS.md').split('We need transactions.').length, 2);
      assert.equal(project.read('DECISIONS-by-hand.md'), text);
    }
    const again = await project.ctx(['import', '.context/DECISIONS.md']);
    assert.deepEqual([again.code, again.stderr.includes('is already in this project')], [64, true]);
  });

  it('preserves a locally edited entry', async () => {
    succeeded(await project.ctx(['import', 'docs/adr']));
    const changed = project.read('DECISIONS.md').replace('We do.', 'We do not.');
    fs.writeFileSync(project.file('DECISIONS.md'), changed);
    const again = succeeded(await project.ctx(['import', 'docs/adr']));
    assert.match(again.stderr, /note: docs\/adr\/\S+: Already imported as \S+, but .* has changed since/);
    assert.equal(project.read('DECISIONS.md'), changed);
    put('docs/adr/0002-use-tabs.md', record(2, 'Use tabs', '2021-01-01', 'New reasons.'));
    const third = succeeded(await project.ctx(['import', 'docs/adr']));
    assert.doesNotMatch(third.stderr, /was removed from this file/);
    assert.equal(project.read('DECISIONS.md'), changed);
  });

  it('lists what it finds when given no paths, and writes only when told to', async () => {
    put('.windsurf/rules/style.md', '---\nglobs: *.ts\n---\n- Two spaces\n');
    put('.clinerules', '- Ask first\n');
    const shown = succeeded(await project.ctx(['import'])).stdout;
    assert.match(shown, /docs\/adr\/ +2 files +2 decisions +2 new\n/);
    assert.match(shown, /style\.md +1 file +1 convention +1 new\n[^]*Nothing was written\. Run "ctx import --yes"/);
    assert.match(shown, /\.clinerules +1 file +1 convention +1 new\n/);
    assert.deepEqual(titles(), []);
    assert.equal(answer(succeeded(await project.ctx(['import', '--json'])).stdout).dry_run, true);
    assert.match(succeeded(await project.ctx(['import', '--yes'])).stdout, /^Added 4 entries\.$/m);
    assert.match(succeeded(await project.ctx(['import'])).stdout, /2 decisions +2 already imported/);
  });

  it('tracks a changed or renumbered source, and reports a deleted rule', async () => {
    put('AGENTS.md', '# A\n\n## Style\n\n- Tabs\n');
    succeeded(await project.ctx(['import', 'docs/adr', 'AGENTS.md']));
    put('docs/adr/0001-use-utc.md', record(1, 'Use UTC', '2020-01-01').replace('Accepted', 'Superseded by 2'));
    fs.renameSync(
      path.join(project.dir, 'docs/adr/0002-use-tabs.md'),
      path.join(project.dir, 'docs/adr/0005-use-tabs.md'),
    );
    put('AGENTS.md', '# A\n\n## Style\n\n- Spaces\n');
    const again = succeeded(await project.ctx(['import', 'docs/adr', 'AGENTS.md']));
    assert.match(again.stdout, /^Added 1 entry, 2 updated\.$/m);
    assert.match(
      again.stderr,
      /note: AGENTS\.md: "Tabs" was removed from this file but is still in \.context\/CONVENTIONS\.md:\d+/,
    );
    assert.equal(titles().length, 2);
    assert.match(project.read('DECISIONS.md'), /\*\*Status\*\*: Superseded by 2/);
    assert.match(project.read('DECISIONS.md'), /\*\*Source\*\*: docs\/adr\/0005-use-tabs\.md/);
  });

  it('does not reimport a deleted entry unless its file is specified', async () => {
    succeeded(await project.ctx(['import', 'docs/adr']));
    const text = project.read('DECISIONS.md');
    fs.writeFileSync(project.file('DECISIONS.md'), text.slice(0, text.indexOf('## [2020-01-01]')));
    for (let time = 0; time < 2; time++) {
      const again = succeeded(await project.ctx(['import', 'docs/adr']));
      assert.match(again.stdout, /^Added 0 entries, 1 already imported\.$/m);
      assert.match(again.stderr, /note: docs\/adr\/0001-use-utc\.md: Skipped "Use UTC" because it was deleted locally/);
    }
    assert.deepEqual(titles(), ['2021-01-01 Use tabs']);
    succeeded(await project.ctx(['import', 'docs/adr/0001-use-utc.md']));
    assert.deepEqual(titles(), ['2021-01-01 Use tabs', '2020-01-01 Use UTC']);
  });

  it('remembers what it imported after the project is renamed', async () => {
    succeeded(await project.ctx(['import', 'docs/adr']));
    fs.writeFileSync(project.file('DECISIONS.md'), project.read('DECISIONS.md').replace('Reasons.', 'Other reasons.'));
    const dir = `${project.dir}-renamed`;
    fs.renameSync(project.dir, dir);
    project = projectAt(dir);
    const before = titles();
    succeeded(await project.ctx(['import', 'docs/adr']));
    assert.deepEqual(titles(), before);
  });

  it('--share publishes new and earlier imports with their original dates, but no secrets', async () => {
    const hub = await startHub();
    await connect(project, hub);
    succeeded(await project.ctx(['import', '--yes']));
    assert.match(succeeded(await project.ctx(['import'])).stdout, /^Nothing new to import\.$/m);
    succeeded(await project.ctx(['import', '--share']));
    assert.equal(logOf(hub).length, 2);
    const [sample] = secretSamples(8);
    put('docs/adr/0003-key.md', record(3, 'Use a key', '2022-01-01', `It is ${sample?.text ?? ''}`));
    const finished = await project.ctx(['import', 'docs/adr', '--share', '--json']);
    assert.equal(finished.code, 65, finished.stderr);
    const { entries, shares = [] } = answer(finished.stdout);
    assert.deepEqual(
      entries.map(({ added }) => added),
      [false, false, true],
    );
    assert.deepEqual(shares.map(({ state, code }) => code ?? state).sort(), ['secret_found', 'shared', 'shared']);
    const log = logOf(hub) as readonly { readonly content: string; readonly timestamp?: string }[];
    assert.deepEqual(log.map(({ content }) => content.split('\n')[0]).sort(), ['Use UTC', 'Use tabs']);
    assert.ok(log.every(({ timestamp = '' }) => /^20(?:19|20|21)-/.test(timestamp)));
    assert.ok(!`${finished.stdout}${finished.stderr}`.includes(sample?.values[0] ?? ''));
    const again = succeeded(await project.ctx(['import', 'docs/adr/0001-use-utc.md', '--share']));
    assert.match(again.stdout, /^1 entry was already shared\.$/m);
    assert.doesNotMatch(again.stdout, /Shared as/);
    assert.equal(logOf(hub).length, 2);
    put('docs/adr/0001-use-utc.md', record(1, 'Use UTC', '2020-01-01', 'Better reasons.'));
    assert.match(succeeded(await project.ctx(['import', 'docs/adr/0001-use-utc.md'])).stderr, /ctx share --changed/);
    await hub.stop();
  });
});
