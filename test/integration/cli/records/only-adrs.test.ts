/** A repository that has ADRs and nothing else is a project like any other, whatever its records are called. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { createRepository, formatAdr } from '../../../support/record-repository';
import { runCommand } from '../../../support/run-command';

const CRON = { 'docs/adr/0001-cron.md': formatAdr('Run jobs with cron') };

describe('a team that has only ADRs', () => {
  after(removeTempDirs);

  it("doesn't call a decision log a folder", async () => {
    const log = ['Use cron', 'Use UTC'].map(
      (title, index) => `## ADR-${index + 1}: ${title}\n\nStatus: Accepted\n\nIt is simple.\n`,
    );
    const shop = createRepository({ 'docs/DECISIONS.md': `# Decisions\n\n${log.join('\n')}` });
    assert.match(await shop.print('status'), /2 decision records in docs\/DECISIONS\.md\. /);
  });

  it('gets a status, and is told what other commands really lack', async () => {
    const shop = createRepository(CRON);
    assert.match(await shop.print('status'), /1 decision record in docs\/adr.*\n.*hub/);
    assert.equal((await shop.json<{ records: number }>('status')).records, 1);
    for (const [command, lack] of [
      ['feed', /hub/],
      ['sync', /hub/],
      ['check', /no rules/],
    ] as const) {
      const { code, stderr } = await shop.run(command);
      assert.equal(code, 78);
      assert.match(stderr, lack);
      assert.doesNotMatch(stderr, /\.context/);
    }
  });

  it('points agents to the folder', async () => {
    const shop = createRepository(CRON);
    await shop.print('init');
    await shop.print('agent', 'install', 'codex');
    assert.match(fs.readFileSync(path.join(shop.cwd, 'AGENTS.md'), 'utf8'), /ADRs in `docs\/adr`/);
  });

  it('offers a record with a one-word title, and its decision, if the prompt has more of its words', async () => {
    const decision = 'Every multi-step wizard keeps its answers in the session.';
    const shop = createRepository({
      ...CRON,
      'docs/adr/0002-wizards.md': formatAdr(
        'Wizards',
        'Accepted',
        decision + '\n\nHalf-saved rows confuse us.'.repeat(20),
      ),
    });
    const ask = async (prompt: string): Promise<string> =>
      (
        await runCommand(['agent', '--hook', '--prompt', '--format', 'text'], {
          ...shop,
          stdin: JSON.stringify({ prompt }),
        })
      ).stdout;
    assert.match(await ask('Add a multi-step wizard for refunds'), new RegExp(`ADR-2 +Wizards: ${decision}`));
    assert.equal(await ask('Paint the wizard on the landing page purple'), '');
  });

  it("follows a record's links to its own repository on any host, and no others", async () => {
    const links = {
      'a.ts': 'https://code.example.org/Acme/shop/blob/0a1b2c3/a.ts#L3',
      'src/b.ts': 'https://code.example.org/acme/shop/-/blob/main/src/b.ts?plain=1',
      'src/c.ts': 'https://code.example.org/acme/shop/src/branch/main/src/c.ts',
      'd.ts': 'https://code.example.org/acme/web/blob/main/d.ts',
      'e.ts': 'https://code.example.org/acme/shop/blob/main/lib/e.ts',
    };
    const text = Object.values(links).map((url) => `See [this](${url}).`);
    const shop = createRepository({
      ...Object.fromEntries(Object.keys(links).map((file) => [file, ''])),
      'docs/adr/0001-round.md': formatAdr('Round prices', 'Accepted', text.join('\n')),
    });
    git(shop, 'remote', 'add', 'origin', 'git@code.example.org:acme/shop.git');
    const linked: string[] = [];
    for (const file of Object.keys(links))
      if ((await shop.print('why', file)).includes('Round prices')) linked.push(file);
    assert.deepEqual(linked, ['a.ts', 'src/b.ts', 'src/c.ts']);
  });

  for (const prefix of ['DR', 'WEB', 'SHOP-ADR-PAY']) {
    it(`cites and searches for a record as ${prefix}-0008`, async () => {
      const name = `${prefix}-0008`;
      const shop = createRepository({
        [`docs/adr/${name}-refunds.md`]: formatAdr('Refund to the card', 'Deprecated'),
        [`docs/adr/${prefix}-0009-steps.md`]: formatAdr('Check each step', 'Accepted', `See ${name}, as ${name} says.`),
        'docs/adr/SHOP-ADR-OPS-0008-deploy.md': formatAdr('Deploy daily'),
        'pay.ts': `// See ${name}.`,
        'text.ts': '// Read it as UTF-8, for JIRA-8.',
      });
      assert.deepEqual((await shop.print('why', 'pay.ts')).match(/Refund to|Deploy daily/g), ['Refund to']);
      assert.doesNotMatch(await shop.print('why', 'text.ts'), /Refund|Deploy/);
      assert.match(await shop.print('review'), /still cites:\n.*Refund to/);
      assert.match(await shop.print('search', name, '--limit', '1'), /Refund to the card/);
    });
  }
});
