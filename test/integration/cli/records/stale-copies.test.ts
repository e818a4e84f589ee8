/** Tests that readers are told when an imported entry is behind its source. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { findStaleCopies } from '../../../../core/client/project/stale-copies';
import { removeTempDirs } from '../../../support/processes';
import { newProject, succeeded } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

const record = (title: string, status = 'Accepted'): string =>
  `# ${title}\n\nDate: 2025-01-05\n\n## Status\n\n${status}\n\n## Decision\n\n* Jobs run at *night*.\n`;
const CRON = 'docs/adr/0001-cron.md';
const QUEUE = 'docs/adr/0002-queue.md';
const EVENTS = 'docs/adr/0003-events.md';
const GUIDELINES = '# Rules\n\n- Indent with spaces\n- Sort the imports\n';

async function setUp(name: string) {
  const shop = await newProject(name);
  const write = (file: string, text: string): void => {
    fs.mkdirSync(path.dirname(path.join(shop.dir, file)), { recursive: true });
    fs.writeFileSync(path.join(shop.dir, file), text);
  };
  write(CRON, record('Cron'));
  write(QUEUE, record('Queue', 'Accepted\n\nSupersedes ADR 1'));
  write('AGENTS.md', GUIDELINES);
  const { entries } = await json<{ entries: { id: string; title: string }[] }>(shop, 'import', '--yes');
  const listStale = async (): Promise<string[]> => {
    const ids = entries.map(({ id }) => id);
    const files = await findStaleCopies(projectPaths(shop.dir), ids);
    return entries.flatMap(({ id, title }) => (files.has(id) ? `${title}: ${files.get(id) ?? ''}` : []));
  };
  return { shop, write, listStale, queueId: entries.find(({ title }) => title === 'Queue')?.id ?? '' };
}

describe('an imported entry', () => {
  let sessionCount = 0;
  after(removeTempDirs);

  it('is behind if its own text has changed in the source, until the next import', async () => {
    const { shop, write, listStale } = await setUp('changed');
    assert.deepEqual(await listStale(), []);
    write(CRON, record('Cron').replace('* Jobs run at *night*', '- Jobs run at _night_').replaceAll('\n', '\r\n'));
    write(QUEUE, record('Queue', 'Deprecated'));
    write('AGENTS.md', GUIDELINES.replace('imports', 'imports by name'));
    assert.deepEqual(await listStale(), [`Queue: ${QUEUE}`, 'Sort the imports: AGENTS.md']);
    await output(shop, 'import', '--changed');
    assert.deepEqual(await listStale(), []);
  });

  it('is behind if a record that was never imported replaces it', async () => {
    const { write, listStale } = await setUp('replaced');
    for (const status of ['Accepted', 'Proposed\n\nSupersedes ADR 2', 'Accepted\n\nAmends ADR 2']) {
      write(EVENTS, record('Events', status));
      assert.deepEqual(await listStale(), [], status);
    }
    write(EVENTS, record('Events', 'Accepted\n\nSupersedes ADR 2'));
    assert.deepEqual(await listStale(), [`Queue: ${EVENTS}`]);
  });

  it('is labeled in search, in show and for agents', async () => {
    const { shop, write, queueId } = await setUp('labeled');
    const hook = async (event: string): Promise<string> => {
      const input = {
        hook_event_name: event,
        session_id: String(++sessionCount),
        cwd: shop.dir,
        prompt: 'Do the jobs in the queue run at night?',
      };
      return succeeded(await shop.ctx(['agent', '--hook'], JSON.stringify(input))).stdout;
    };
    const readAll = async (): Promise<Record<string, string>> => ({
      search: await output(shop, 'search', 'queue'),
      json: await output(shop, 'search', 'queue', '--json'),
      show: await output(shop, 'show', queueId),
      agent: await output(shop, 'agent'),
      task: await output(shop, 'agent', '--for', 'queue', '--json'),
      session: await hook('SessionStart'),
      prompt: await hook('UserPromptSubmit'),
    });
    const listLabeled = async (): Promise<string[]> =>
      Object.entries(await readAll()).flatMap(([name, text]) => (text.includes(EVENTS) ? name : []));
    assert.deepEqual(await listLabeled(), []);
    write(EVENTS, record('Events', 'Supersedes ADR 2'));
    assert.deepEqual(await listLabeled(), ['search', 'json', 'show', 'agent', 'task', 'session', 'prompt']);
  });

  it("isn't behind a deleted source, or because an earlier version imported it", async () => {
    const { shop, write, listStale } = await setUp('quiet');
    const history = fs.readFileSync(shop.file('imported.jsonl'), 'utf8');
    fs.writeFileSync(shop.file('imported.jsonl'), history.replaceAll(/^\{"source".*\n/gm, ''));
    fs.rmSync(path.join(shop.dir, CRON));
    assert.deepEqual(await listStale(), []);
    write(QUEUE, record('Queue', 'Deprecated'));
    assert.deepEqual(await listStale(), [`Queue: ${QUEUE}`]);
  });
});
