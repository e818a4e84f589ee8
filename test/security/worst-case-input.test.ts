/** T12: publishing or committing worst-case text does not stall a hub, a cluster or a command. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { normalizeContent } from '../../core/model/entry/entry';
import { cpuMsOf, TELLS_CPU_TIME } from '../support/cpu-time';
import { published } from '../support/hub-log';
import { registerClient, startHub } from '../support/hub-process';
import { removeTempDirs, tempDir } from '../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../support/projects';
import { scaled } from '../support/scale';
import { plainText, WORST_TEXTS } from '../support/worst-case-texts';

const BYTES = scaled(256, 1024) * 1024;
const NAMES = Object.keys(WORST_TEXTS);
/** A quadratic algorithm takes many seconds for 256 KiB. Measurement noise alone never exceeds this limit. */
const FLOOR_MS = scaled(4_000, 6_000);

const allowed = (plainMs: number): number => Math.max(FLOOR_MS, 3 * plainMs);

describe('T12: worst-case input', function () {
  this.timeout(300_000);
  after(removeTempDirs);

  /** @returns CPU time in ms, by operation */
  async function throughHub(textOf: (name: string) => string): Promise<Record<string, number>> {
    const dataDir = path.join(tempDir('ctx-hub'), 'data');
    const hub = await startHub({ dataDir, env: TELLS_CPU_TIME });
    const reader = await newProject('reader');
    await connect(reader, hub);
    const { token } = await registerClient(hub, 'writer');
    const session = await openSession({ address: hub.address, token, timeoutMs: 60_000 });
    for (const [at, name] of NAMES.entries()) {
      const text = textOf(name);
      const content = normalizeContent(text);
      if (content !== text) {
        const [refused] = await session.publish([{ ...published(`refused-${at}`), content: text }]);
        assert.ok(refused !== undefined && 'error' in refused, `${name}: ${JSON.stringify(refused)}`);
      }
      const [stored] = await session.publish([{ ...published(`worst-${at}`), content }]);
      assert.ok(stored !== undefined && 'sequence' in stored, `${name}: ${JSON.stringify(stored)}`);
    }
    await session.close();
    Object.assign(reader.env, TELLS_CPU_TIME);
    const spent = {
      sync: cpuMsOf(succeeded(await reader.ctx(['connection', 'sync']))),
      search: cpuMsOf(succeeded(await reader.ctx(['search', 'x']))),
      agent: cpuMsOf(succeeded(await reader.ctx(['agent', '--include-hub']))),
      hub: cpuMsOf(await hub.stop()),
    };
    return { ...spent, restart: cpuMsOf(await (await startHub({ dataDir, env: TELLS_CPU_TIME })).stop()) };
  }

  it('passes through a hub and its readers as fast as plain text', async () => {
    const worst = await throughHub((name) => WORST_TEXTS[name]?.(BYTES) ?? '');
    if (Object.values(worst).every((spent) => spent <= FLOOR_MS)) return;
    const plain = await throughHub((name) => `${name}\n${plainText(BYTES - 100)}`);
    for (const [what, spent] of Object.entries(worst)) {
      assert.ok(spent <= allowed(plain[what] ?? 0), `${what}: ${spent} ms, plain text ${String(plain[what])} ms`);
    }
  });

  describe('in a planted file', () => {
    let project: CliProject;
    before(async () => {
      project = await newProject('planted');
    });

    async function reading(text: string): Promise<number> {
      for (const name of ['DECISIONS.md', 'TASKS.md']) fs.writeFileSync(project.file(name), text);
      // The command runs in this process.
      const before = process.cpuUsage();
      succeeded(await project.ctx(['agent']));
      const { user, system } = process.cpuUsage(before);
      return (user + system) / 1_000;
    }

    for (const [name, worst] of Object.entries(WORST_TEXTS)) {
      it(`${name}: is read as fast as plain text`, async () => {
        const spent = await reading(worst(BYTES));
        if (spent > FLOOR_MS) assert.ok(spent <= allowed(await reading(plainText(BYTES))), `${spent} ms`);
      });
    }
  });
});
