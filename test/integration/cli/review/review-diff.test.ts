/** `ctx review --diff` lists the entries that are relevant to a change before it is merged. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';

describe('ctx review --diff (needs Git)', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let billing: CliProject;

  const write = (file: string, text: string): void => {
    fs.mkdirSync(path.dirname(path.join(shop.dir, file)), { recursive: true });
    fs.writeFileSync(path.join(shop.dir, file), text);
  };
  /** Creates a branch with one commit, as in a merge request. */
  const change = (message: string, edit: () => void): void => {
    git(shop, 'checkout', '-q', '-B', 'change', 'main');
    edit();
    commit(shop, message);
  };
  const comment = async (): Promise<string> => {
    const { stdout, stderr } = succeeded(await shop.ctx(['review', '--diff', 'main', '--markdown']));
    assert.equal(stderr, '');
    return stdout;
  };

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
    shop = await newProject('shop');
    billing = await newProject('billing');
    for (const project of [shop, billing]) await connect(project, hub);
    const decisions = [
      'Retries use exponential backoff with @jitter',
      'Invoices are PDF files',
      'Cron jobs run in the cluster of the platform team',
    ];
    for (const title of decisions) {
      succeeded(await billing.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share']));
    }
    succeeded(await billing.ctx(['add', 'convention', 'Cron jobs name their owner', '--share']));
    git(shop, 'init', '-q');
    for (const name of ['pool', 'cart', 'menu']) write(`src/${name}.ts`, `export const ${name} = [];\n`.repeat(9));
    fs.appendFileSync(shop.file('CONVENTIONS.md'), '- Connections come from `src/pool.ts`\n- Carts: `src/cart.ts`\n');
    commit(shop, 'Start');
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('prints nothing if no entry is relevant to the change', async () => {
    change('Sort the menu', () => write('src/menu.ts', 'export const menu = [].sort();\n'));
    assert.equal(await comment(), '');
    git(shop, 'checkout', '-q', 'main');
    assert.equal(await comment(), '', 'nothing has changed');
  });

  it('lists local entries whose code is deleted in uncommitted changes', async () => {
    git(shop, 'checkout', '-q', 'main');
    fs.rmSync(path.join(shop.dir, 'src/cart.ts'));
    const { stdout } = succeeded(await shop.ctx(['review', '--diff']));
    assert.match(stdout, /Carts: `src\/cart\.ts`\n.*\n.*removes code that the entry mentions: src\/cart\.ts\./);
    git(shop, 'checkout', '-q', '--', 'src/cart.ts');
  });

  it('lists local entries whose function, class or setting is removed from a file', async () => {
    const rules = [
      '- Prices come from `Price.withTax()`',
      '- Retries stop after `max-tries`',
      '- Use `Basket`, not `Bag`',
    ];
    const text = (names: string) => `export const ${names} = [];\n`;
    change('Prices', () => {
      write('src/price.ts', ['withTax', 'Basket', 'other'].map(text).join(''));
      write('config/app.yaml', 'max-tries: 3\nport: 80\n');
      fs.appendFileSync(shop.file('CONVENTIONS.md'), `${rules.join('\n')}\n`);
    });
    git(shop, 'branch', '-f', 'prices');
    write('src/price.ts', ['Basket', 'other'].map(text).join(''));
    write('config/app.yaml', 'port: 80\n');
    write('CHANGES.md', 'withTax is gone\n');
    write('src/basket.ts', text('Basket'));
    const named = async (): Promise<readonly string[]> => {
      const { stdout } = succeeded(await shop.ctx(['review', '--diff', 'prices', '--markdown']));
      return Array.from(stdout.matchAll(/^- This removes `(.+?)`/gm), ([, name = '']) => name);
    };
    assert.deepEqual(await named(), ['withTax', 'max-tries']);
    write('src/tax.ts', text('withTax'));
    assert.deepEqual(await named(), ['max-tries'], 'it has only moved');
    commit(shop, 'Move');
  });

  it('lists local entries whose code is deleted and related decisions from other projects, as inert text', async () => {
    change('Retry requests with exponential backoff and jitter', () => {
      fs.rmSync(path.join(shop.dir, 'src/pool.ts'));
      write('src/backoff.ts', 'export const backoff = (retries) => exponential(retries) * jitter();\n');
    });
    const lines = (await comment()).split('\n');
    assert.ok(lines.length <= 11, 'ten lines and the end of the last one');
    assert.match(lines[2] ?? '', /`src\/pool\.ts`, which the convention `` *`* Connections come from/);
    assert.match(
      lines[3] ?? '',
      /^- `billing` has the decision `Retries use exponential backoff with @jitter`: .*`ctx show \d+`/,
    );
    assert.deepEqual(lines.slice(4), ['']);
    const { stdout } = succeeded(await shop.ctx(['review', '--diff', 'main', '--json']));
    const { entries } = JSON.parse(stdout) as { entries: readonly { title: string; why: readonly string[] }[] };
    assert.deepEqual(entries[0]?.why, ['This change removes code that the entry mentions: src/pool.ts.']);
    assert.equal(entries.length, 2);
  });

  it('lists a relevant convention from another project, but not an unrelated decision', async () => {
    change('Clean up with a cron job', () => write('jobs/clean.yaml', 'cron: 5 4 * * *\nowner: shop\n'));
    const named = Array.from((await comment()).matchAll(/^- .*$/gm), ([line]) => line);
    assert.equal(named.length, 1);
    assert.match(named[0] ?? '', /^- `billing` has the convention `Cron jobs name their owner`/);
    const { stdout } = succeeded(await shop.ctx(['review', '--diff', 'main']));
    assert.match(stdout, /^\S+ {2}convention {2}billing {2}Cron jobs name their owner\n/);
    assert.doesNotMatch(stdout, /^ +$/m);
    change('Print the jobs', () => write('jobs/print.yaml', 'owner: shop\n'));
    assert.equal(await comment(), '', 'one word in common may be chance');
  });

  it('ignores boilerplate in a message, other sections of a guide, and weak secondary matches', async () => {
    const job = (): void => write('jobs/clean.yaml', 'cron: 5 4 * * *\nowner: shop\n');
    change('Tidy up\n\nThis is one of the cron jobs,\nand its owner is the shop', job);
    assert.equal(await comment(), '');
    const guide = 'Nightly release workflows';
    for (const title of [`${guide}: Secrets`, `${guide}: Timeouts`, `${guide} write notes, tags and checksums`]) {
      succeeded(await billing.ctx(['add', 'convention', title, '--share']));
    }
    change('Give nightly release workflows timeouts', () => write('workflows/nightly-release.yaml', 'timeout: 9\n'));
    assert.deepEqual((await comment()).match(/(?<=convention `Nightly release workflows:? )\w+/g), ['Timeouts']);
  });

  it("ignores lock files, changelogs, and sections that only repeat their guide's name", async () => {
    for (const title of ['Gemfile versions are exact', 'Using mail queues: Encrypting mail queues']) {
      succeeded(await billing.ctx(['add', 'convention', title, '--share']));
    }
    const said = 'Gemfile versions are exact';
    for (const file of ['Gemfile.lock', 'web/package-lock.json', 'CHANGELOG.md']) {
      change(said, () => write(file, `${said}\n`));
      assert.equal(await comment(), '', file);
      assert.doesNotMatch(succeeded(await shop.ctx(['agent', '--diff', 'main'])).stderr, /Nothing has changed/);
    }
    change('Update puma to version 7', () => write('Gemfile', `${said}\n`));
    assert.equal(await comment(), '');
    change(said, () => write('Gemfile', `${said}\n`));
    assert.match(await comment(), /Gemfile versions/);
    change('Drain mail queues', () => write('mail/queues.yaml', 'mail: queues\n'));
    assert.equal(await comment(), '');
    change('Encrypt mail queues', () => write('mail/queues.yaml', 'encrypt: mail queues\n'));
    assert.match(await comment(), /Encrypting/);
  });

  it('lists a local entry whose lock file is deleted, even if nothing else changes', async () => {
    change('Pin packages', () => {
      write('yarn.lock', 'left-pad@1\n');
      fs.appendFileSync(shop.file('CONVENTIONS.md'), '- Packages are pinned in `yarn.lock`\n');
    });
    git(shop, 'branch', '-f', 'pinned');
    git(shop, 'rm', '-q', 'yarn.lock');
    git(shop, 'commit', '-qm', 'Cron jobs name their owner');
    const { stdout } = succeeded(await shop.ctx(['review', '--diff', 'pinned', '--markdown']));
    assert.deepEqual(stdout.match(/^- [^,]*/gm), ['- This removes `yarn.lock`']);
  });

  it('omits entries that the change itself corrects, confirms or adds', async () => {
    change('Drop the cart', () => {
      fs.rmSync(path.join(shop.dir, 'src/cart.ts'));
      const text = shop
        .read('CONVENTIONS.md')
        .replace('- Carts: `src/cart.ts`', '- Carts: `src/cart.ts` in the shop app');
      fs.writeFileSync(shop.file('CONVENTIONS.md'), `${text}- A new rule for \`src/cart.ts\`\n`);
    });
    assert.equal(await comment(), '');
  });

  it('explains why it cannot compare against a commit', async () => {
    const unknown = await shop.ctx(['review', '--diff', 'origin/main', '--markdown']);
    assert.deepEqual([unknown.code, unknown.stdout], [78, '']);
    assert.match(unknown.stderr, /origin\/main/);
    git(shop, 'checkout', '-q', '--orphan', 'alone');
    git(shop, 'commit', '-qm', 'Another start');
    const unrelated = await shop.ctx(['review', '--diff', 'main', '--markdown']);
    assert.match(unrelated.stderr, /no common ancestor/);
    assert.equal((await shop.ctx(['review', '--markdown'])).code, 64);
  });

  it('finds removed code behind a very large data file', async () => {
    git(shop, 'reset', '-q', '--hard');
    git(shop, 'clean', '-qfd');
    change('Add rounding', () => {
      write('src/round.ts', 'export function roundPriceEvenly() {}\n');
      fs.appendFileSync(shop.file('CONVENTIONS.md'), '- Prices use `roundPriceEvenly`\n');
    });
    write('src/round.ts', '');
    write('data.csv', `${'0'.repeat(999)}\n`.repeat(18_000));
    git(shop, 'add', '-N', 'data.csv');
    assert.match(succeeded(await shop.ctx(['review', '--diff'])).stdout, /removes code .*: roundPriceEvenly/);
    git(shop, 'reset', '-q', '--hard');
  });
});
