/**
 * Measures what posting to a chat costs a hub, with a usual number of entries and with ten times as many. Each post is
 * waited for in real time, so the CPU time includes an idle hub's for half a minute.
 */

import fs from 'node:fs';
import path from 'node:path';
import { ChatStandIn } from '../../support/chat-stand-in';
import { peakMib } from '../../support/process-stats';
import { type Bench, Closer } from '../bench';
import { CTX, startHub } from '../hub';
import { cpuSeconds } from '../machine';
import { atMost, figureRow, type Row } from '../report';
import { runNode } from '../run-node';
import { loadTexts } from './texts';

const GROUP = 'chat';
const BATCH_SIZE = 50;

async function measure(bench: Bench, size: number): Promise<Row[]> {
  const closer = new Closer();
  try {
    const texts = loadTexts();
    const dataDir = bench.place.dir('hub');
    const home = path.dirname(dataDir);
    const hub = closer.add(await startHub(dataDir));
    const chat = closer.add(await ChatStandIn.start());
    const operate = (...args: string[]): Promise<void> =>
      runNode([CTX, 'hub', ...args, '--data-dir', dataDir], { cwd: home, env: { ...process.env, HOME: home } });

    const file = path.join(bench.place.dir('import'), 'entries.jsonl');
    fs.writeFileSync(
      file,
      Array.from({ length: size }, (_, number) => `${JSON.stringify(texts.entryAt(number))}\n`).join(''),
    );
    await operate('import', file);

    const rows: Row[] = [];
    const addRow = (name: string, ours: number, unit: string, goal?: Row['goal']): void => {
      rows.push(
        figureRow({
          group: GROUP,
          name: `${name}, ${size} entries`,
          ours,
          unit,
          durability: '',
          ...(goal && { goal }),
        }),
      );
    };
    let sharedCount = 0;
    const post = async (name: string, count: number, startCpu = cpuSeconds(hub.child.pid)): Promise<void> => {
      bench.say(`chat, ${size} entries, ${name}`);
      const session = await hub.openSession();
      const startMs = performance.now();
      for (let sent = 0; sent < count; sent += BATCH_SIZE) {
        const entries = Array.from({ length: Math.min(BATCH_SIZE, count - sent) }, () => {
          // The benchmarks' socket sends only ASCII.
          const content = texts.entryAt(sharedCount).content.replaceAll(/\P{ASCII}/gu, '?');
          return {
            id: `new-${sharedCount++}`,
            type: 'decision',
            content,
            timestamp: new Date().toISOString(),
          } as const;
        });
        await session.ask({ kind: 'publish', entries });
      }
      session.close();
      await chat.next();
      addRow(`${name}, until posted`, (performance.now() - startMs) / 1_000, 's', atMost(60));
      addRow(`${name}, CPU time`, cpuSeconds(hub.child.pid) - startCpu, 's');
    };

    const cpuBeforeAdding = cpuSeconds(hub.child.pid);
    await operate('chat', 'add', 'team', '--all-projects', '--url-file', chat.urlFile, '--yes');
    await chat.next();
    await post('first post, with indexing', 1, cpuBeforeAdding);
    await post('one entry', 1);
    await post(`a burst of ${size / 15}`, size / 15);
    addRow('peak memory', peakMib(hub.child.pid) ?? NaN, 'MiB');
    return rows;
  } finally {
    await closer.closeAll();
  }
}

export async function chatGroup(bench: Bench): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const size of bench.quick ? [300] : [3_000, 30_000]) rows.push(...(await measure(bench, size)));
  return rows;
}
