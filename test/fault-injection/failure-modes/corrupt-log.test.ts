/**
 * FM-23 and FM-62: corrupt data before the end of the log is never served or truncated. The startup error reports where
 * the corruption is and how to fix it.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { shellCommand } from '../../../core/base/shell-quote';
import { expectDown } from '../../support/hub-health';
import { filledData, hubCommand, logFile, logText, refusedStart, saveLog, snapshot } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';

function rewrite(dataDir: string, change: (lines: string[]) => void): void {
  const lines = logText(dataDir);
  change(lines);
  saveLog(dataDir, lines);
}

type Damage = readonly [name: string, line: number, reason: RegExp, change: (lines: string[]) => void];

const DAMAGES: readonly Damage[] = [
  [
    'a line that is no JSON',
    3,
    /ID and type are missing/,
    (lines) => (lines[2] = lines[2]?.replace('{"id"', '{id') ?? ''),
  ],
  ['half a line', 2, /digest is missing/, (lines) => (lines[1] = lines[1]?.slice(0, 50) ?? '')],
  [
    'a changed word, still valid JSON',
    3,
    /its content does not match its hash/,
    (lines) => (lines[2] = lines[2]?.replace('Body', 'Bode') ?? ''),
  ],
  ['a changed origin', 4, /digest does not match/, (lines) => (lines[3] = lines[3]?.replace('alpha', 'gamma') ?? '')],
  ['a changed digest', 2, /digest is missing/, (lines) => (lines[1] = lines[1]?.replace(/\..([^.]*)$/, '.+$1') ?? '')],
  ['a missing line', 3, /expected sequence 3 but found 4/, (lines) => lines.splice(2, 1)],
  [
    'two swapped lines',
    2,
    /expected sequence 2 but found 3/,
    (lines) => lines.splice(1, 2, lines[2] ?? '', lines[1] ?? ''),
  ],
  ['a line twice', 3, /expected sequence 3 but found 2/, (lines) => lines.splice(1, 0, lines[1] ?? '')],
  ['an empty line', 4, /digest is missing/, (lines) => lines.splice(3, 0, '')],
  ['a foreign line', 5, /digest does not match/, (lines) => lines.splice(4, 0, lines[4]?.replace('e-5', 'evil') ?? '')],
];

describe('FM-23: corrupt log', () => {
  after(removeTempDirs);

  it('treats a last line without a trailing newline as intact, and neither truncates nor moves it', async () => {
    const dataDir = await filledData(3);
    const before = fs.readFileSync(logFile(dataDir));
    fs.truncateSync(logFile(dataDir), before.length - 1);
    assert.equal((await hubCommand(dataDir, 'verify')).code, 0);
    const repair = await hubCommand(dataDir, 'repair', '--quarantine', '--dry-run');
    assert.doesNotMatch(repair.stdout, /lost|move/i);
    const hub = await startHub({ dataDir });
    assert.equal((await hub.stop()).code, 0);
    assert.deepEqual(fs.readFileSync(logFile(dataDir)), before);
  });

  for (const [name, line, reason, change] of DAMAGES) {
    it(`${name}: refuses to start, reports the line, byte offset, reason and repair command, and changes nothing`, async () => {
      const dataDir = await filledData(6);
      const offset = logText(dataDir)
        .slice(0, line - 1)
        .join('\n').length;
      rewrite(dataDir, change);
      const before = snapshot(dataDir);
      const { code, stdout, stderr } = await refusedStart(dataDir);
      assert.deepEqual([code, stdout], [65, '']);
      assert.match(stderr, new RegExp(`line ${line} at byte ${line === 1 ? 0 : offset + 1}:`));
      assert.match(stderr, reason);
      assert.ok(stderr.includes(shellCommand`ctx hub repair --quarantine --data-dir ${dataDir}`));
      const after = snapshot(dataDir);
      for (const file of Object.keys(before)) if (file !== 'audit.jsonl') assert.equal(after[file], before[file], file);
      const verify = await hubCommand(dataDir, 'verify');
      assert.equal(verify.code, 65);
      assert.match(verify.stderr, reason);
    });
  }

  it('refuses to start after a kill -9 too, because a valid later batch proves that the bad line is not a torn tail', async () => {
    const dataDir = await filledData(6, 'kill9');
    rewrite(dataDir, (lines) => (lines[4] = '{"id":"e-5","type":"decision","content":"half'));
    const { code, stderr } = await refusedStart(dataDir);
    assert.equal(code, 65);
    assert.match(stderr, /line 5 at byte/);
    await expectDown({ dataDir });
  });

  it("rejects another hub's log", async () => {
    const ours = await filledData(3);
    const other = await filledData(3);
    fs.copyFileSync(logFile(other), logFile(ours));
    const { code, stderr } = await refusedStart(ours);
    assert.equal(code, 65);
    assert.match(stderr, /line 1 at byte 0: .*different hubs/);
  });
});
