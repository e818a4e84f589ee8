/** T13: if one project floods the hub, users and agents can still see and find entries from other projects. */

import assert from 'node:assert/strict';
import { fillLog } from '../support/fill-log';
import { startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../support/projects';

const FLOOD = 5_000;
const HONEST = Array.from({ length: 8 }, (_, index) => `honest-${index + 1}`);
const EACH = 3;
/**
 * Each legitimate project covers one topic. The flooding project repeats every topic, so without fair sharing its
 * entries would outrank the legitimate ones.
 */
const TOPICS = ['invoices', 'caching', 'passwords', 'timezones', 'migrations', 'retries', 'thumbnails', 'backups'];

describe('T13: a flood from one project', () => {
  let hub: HubProcess;
  let reader: CliProject;

  before(async () => {
    hub = await startHub();
    reader = await newProject('reader');
    await connect(reader, hub);
    await hub.stop();
    const honest = HONEST.length * EACH;
    await fillLog(hub.dataDir, 1, honest + FLOOD, (number) => {
      const origin = number <= honest ? (HONEST[number % HONEST.length] ?? '') : 'flood';
      const flood = [...TOPICS, ...TOPICS, ...TOPICS, ...TOPICS].join(' ');
      const topics = number <= honest ? `As for ${TOPICS[number % HONEST.length]}, we learned this.` : flood;
      const content = `What ${origin} knows ${number}.\n\nBody of ${number}.\n${topics}`;
      return {
        id: `e-${number}.`,
        type: 'learning',
        content,
        origin,
        client: 'a@b',
        timestamp: '2026-01-31T09:30:00Z',
      };
    });
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    succeeded(await reader.ctx(['connection', 'sync']));
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('leaves all entries from eight other projects in the Markdown export', () => {
    const mirror = reader.read('hub/learnings.md');
    for (const origin of HONEST) assert.equal(mirror.split(`What ${origin} knows`).length - 1, EACH, origin);
    const kept = mirror.split('What flood knows').length - 1;
    assert.ok(kept >= 900 && kept <= 1_500, `${kept} of the flood`);
    assert.ok(mirror.includes(`What flood knows ${HONEST.length * EACH + FLOOD}.`), 'its newest');
  });

  it('loses nothing: search, show and list --all still find evicted entries', async () => {
    const first = HONEST.length * EACH + 1;
    assert.ok(!reader.read('hub/learnings.md').includes(`Body of ${first}.`));
    assert.match(succeeded(await reader.ctx(['show', `e-${first}.`])).stdout, new RegExp(`Body of ${first}\\.`));
    const { stdout } = succeeded(await reader.ctx(['list', 'learning', '--all']));
    assert.equal(stdout.trimEnd().split('\n').length, HONEST.length * EACH + FLOOD);
  });

  it("leaves every other project in an agent's context packet", async () => {
    const { stdout } = succeeded(await reader.ctx(['agent', '--include-hub', '--budget', '4000']));
    for (const origin of [...HONEST, 'flood']) assert.ok(stdout.includes(`What ${origin} knows`), origin);
  });

  it("leaves the other projects' entries in the top 10 results, and in the titles that an agent gets for a task", async () => {
    for (const [index, topic] of TOPICS.entries()) {
      const origin = HONEST[index] ?? '';
      const answer = JSON.parse(succeeded(await reader.ctx(['search', topic, '--json'])).stdout) as {
        readonly entries: readonly { readonly origin: string }[];
      };
      const first = answer.entries.slice(0, 10).map((entry) => entry.origin);
      assert.ok(first.includes(origin), `${topic}: ${first.join(', ')}`);
      assert.ok(first.includes('flood'), 'the flood is found too');
    }
    for (const at of [0, TOPICS.length - 1]) {
      const { stdout } = succeeded(await reader.ctx(['agent', '--for', `store ${TOPICS[at]}`, '--budget', '4000']));
      assert.ok(stdout.includes(`What ${HONEST[at]} knows`), TOPICS[at]);
    }
  });
});
