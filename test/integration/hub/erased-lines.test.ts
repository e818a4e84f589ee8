/** Text that was retracted or redacted doesn't come back through a mirror or the share job, under any name. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { backupTarget, hubCommand, logEntries, logFile } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { MirroredRepository } from '../../support/mirrored-repository';
import { operate } from '../../support/people';
import { removeTempDirs } from '../../support/processes';
import { listServedGuides } from '../../support/served-guides';
import { type Folder, joinTeam } from '../../support/team';
import { type Files, formatAdr, newUpstream } from '../../support/upstream';

const SECRET = 'We pause, because Vandelay is leaving.';
const OTHER_SECRET = 'Kramerica has stopped paying us.';
const PAUSE = 'docs/adr/0002-pause.md';

function write({ cwd }: Folder, file: string, text: string): void {
  fs.mkdirSync(path.dirname(path.join(cwd, file)), { recursive: true });
  fs.writeFileSync(path.join(cwd, file), text);
}

describe('erased lines', function () {
  this.timeout(240_000);
  let hub: HubProcess;

  beforeEach(async () => {
    hub = await startHub();
  });
  afterEach(async () => {
    await hub.stop();
    removeTempDirs();
  });

  const findVersion = (text: string) => logEntries(hub.dataDir).findLast(({ content }) => content.includes(text));
  const mark = (command: string, text: string) => operate(hub, command, String(findVersion(text)?.sequence));

  async function listHeld(): Promise<string[]> {
    const { stdout } = await hubCommand(hub.dataDir, 'mirror', '--now', '--json');
    const { mirrors } = JSON.parse(stdout) as { mirrors: { last_pass: { held: { file: string }[] } }[] };
    return mirrors.flatMap(({ last_pass }) => last_pass.held.map(({ file }) => file)).sort();
  }

  /** @returns a function that merges files, and lists what the next pass holds back */
  async function mirrorShop(decision = SECRET) {
    const files = { 'docs/adr/0001-rest.md': formatAdr('Use REST'), [PAUSE]: formatAdr('Pause the rollout', decision) };
    const shop = newUpstream('shop', files);
    await operate(hub, 'mirror', shop.dir, '--guides', '--yes');
    return (changes: Files): Promise<string[]> => {
      shop.merge(changes);
      return listHeld();
    };
  }

  for (const command of ['redact', 'hide']) {
    it(`holds back a line in any file and any markup after "ctx hub ${command}"`, async () => {
      const merge = await mirrorShop();
      await mark(command, SECRET);
      await merge({ [PAUSE]: undefined });
      const copies = {
        '.context/CONVENTIONS.md': `# Conventions\n\n## General\n\n- ${SECRET}\n`,
        '.context/LEARNINGS.md': `# Learnings\n\n## [2026-01-05-100000] Churn\n\n**Context**: ${SECRET}\n`,
        '.context/rules/pause.md': `# Never deploy on Fridays\n\n${SECRET}\n`,
        'docs/adr/0003-wait.md': formatAdr('Wait', SECRET, 'Deprecated').replaceAll('\n', '\r\n'),
        'docs/adr/0004-stop.md': formatAdr('Stop', '> 1. we pause  because **Vandelay** is leaving'),
      };
      const held = await merge({
        ...copies,
        'docs/rollout.md': `# Rollout\n\n${SECRET}\n`,
        // It has the same heading, short lines, and a line that readers have in another record.
        'docs/adr/0005-again.md': formatAdr('Pause the rollout', 'We wait for the holidays to end.'),
      });
      assert.deepEqual(held, Object.keys(copies));
      assert.doesNotMatch(await listServedGuides(hub), /rollout/);
      assert.ok(findVersion('holidays'));
    });
  }

  it("redacts a record by its project's label, unless two records have that", async () => {
    const merge = await mirrorShop();
    await merge({ 'docs/adr/0001-soap.md': formatAdr('Use SOAP') });
    assert.match((await hubCommand(hub.dataDir, 'redact', 'shop/ADR-1')).stderr, /Several entries match/);
    await operate(hub, 'redact', 'shop/adr-0002');
    assert.equal(findVersion(SECRET), undefined);
    assert.ok(findVersion('Use REST'));
  });

  it('releases only the lines of the text that is allowed, also after a restore', async () => {
    const merge = await mirrorShop(`${SECRET}\n\n${OTHER_SECRET}`);
    const backup = backupTarget();
    await operate(hub, 'backup', backup);
    await mark('redact', SECRET);
    const { dataDir } = hub;
    await hub.stop();
    await operate(hub, 'restore', backup, '--yes');
    hub = await startHub({ dataDir });
    await operate(hub, 'mirror', '--resume', '--yes');
    await merge({ [PAUSE]: formatAdr('Pause', OTHER_SECRET) });
    await operate(hub, 'mirror', '--allow', PAUSE);
    assert.deepEqual(await merge({ [PAUSE]: formatAdr('Pause', OTHER_SECRET, 'Deprecated') }), []);
    assert.deepEqual(await merge({ [PAUSE]: formatAdr('Pause', SECRET, 'Deprecated') }), [PAUSE]);
    assert.match((await hubCommand(dataDir, 'mirror')).stdout, /Line 15 was retracted/);
    assert.equal(findVersion(SECRET), undefined);
  });

  it('keeps the hashes out of the logs, and applies them only to their project', async () => {
    await mirrorShop();
    await mark('redact', SECRET);
    const table = fs.readFileSync(path.join(hub.dataDir, 'clients.json'), 'utf8');
    const [{ key, hashes }] = (JSON.parse(table) as { erased_lines: [{ key: string; hashes: string }] }).erased_lines;
    for (const file of [logFile(hub.dataDir), path.join(hub.dataDir, 'audit.jsonl')])
      assert.doesNotMatch(fs.readFileSync(file, 'utf8'), new RegExp(`${key}|${hashes.slice(0, 8)}`));
    await operate(hub, 'mirror', newUpstream('web', { [PAUSE]: formatAdr('Pause', SECRET) }).dir, '--yes');
    assert.equal(findVersion(SECRET)?.origin, 'web');
  });

  it("holds back a retracted edit however short it is, but no merged rule for a writer's lines", async () => {
    const shop = await MirroredRepository.create('shop');
    const merge = (file: string, text: string): Promise<string[]> => {
      write(shop.maintainer, file, text);
      shop.push();
      return listHeld();
    };
    await shop.add(hub);
    await merge(PAUSE, formatAdr('Pause'));
    const ada = await shop.connect(await joinTeam(hub, 'ada'));
    write(ada, PAUSE, formatAdr('Pause', `${SECRET}\nPIN: 4821`));
    await ada.print('share', 'ADR-2');
    await ada.print('retract', 'ADR-2');
    assert.deepEqual(await merge(PAUSE, formatAdr('Pause', 'PIN: 4821')), [PAUSE]);
    await operate(hub, 'mirror', '--allow', PAUSE);
    assert.deepEqual(await merge(PAUSE, formatAdr('Pause', 'We wait for the holidays to end.')), []);
    assert.deepEqual(await merge(PAUSE, formatAdr('Wait', SECRET)), [PAUSE]);
    await merge('.context/rules/pause.md', `# Never deploy on Fridays\n\n${SECRET}\n`);
    assert.ok(findVersion('Fridays'));
  });

  it("holds back the share job's text until an operator releases it", async () => {
    const shop = await MirroredRepository.create('shop');
    const ada = await shop.connect(await joinTeam(hub, 'ada'));
    await ada.print('add', 'learning', '--share', 'Churn', '-m', SECRET);
    await mark('redact', SECRET);
    await ada.print('add', 'decision', 'Pause', '-m', SECRET);
    shop.push(ada);
    const { code, stdout, stderr } = await ada.run('share', '--merged');
    assert.notEqual(code, 0);
    assert.equal(findVersion(SECRET), undefined);
    assert.ok(findVersion('Use trucks.'));
    const [, hold = ''] = /ctx hub mirror --allow ([\w/-]+)/.exec(stdout + stderr) ?? [];
    const mistyped = hold.slice(0, -1) + (hold.endsWith('0') ? '1' : '0');
    assert.notEqual((await hubCommand(hub.dataDir, 'mirror', '--allow', mistyped)).code, 0);
    await operate(hub, 'mirror', '--allow', hold);
    await ada.print('share', '--merged');
    assert.ok(findVersion(SECRET));

    // A release doesn't outlast the next redaction.
    await mark('redact', SECRET);
    await ada.print('add', 'decision', 'Wait', '-m', SECRET);
    shop.push(ada);
    await ada.run('share', '--merged');
    assert.equal(findVersion(SECRET), undefined);
  });
});
