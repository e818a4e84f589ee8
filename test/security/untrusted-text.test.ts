/**
 * T20: users and agents always see untrusted entries in the same form: a heading written by ctx, followed by a code
 * fence that contains all of the entry's text. Nothing inside the fence can run code, hide text or imitate ctx's own
 * output.
 */

import assert from 'node:assert/strict';
import { MAX_BATCH_ENTRIES } from '../../core/base/limits';
import { openSession } from '../../core/client/transport/hub-session';
import { ENTRY_TYPES } from '../../core/model/entry/entry';
import { toHoverMarkdown } from '../../extension/feed/pages/hover-markdown';
import { layOutEntry } from '../../extension/feed/pages/page-layout';
import { startAgent } from '../support/agent-client';
import { HOSTILE_ENTRIES, WHOLE_TEXTS } from '../support/hostile-entries';
import { logEntries } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { blocksOf, textOf, typesIn } from '../support/markdown';
import { removeTempDirs } from '../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../support/projects';

const OUR_HEADING = /^(?:Decision|Learning|Convention|Task) \d+ · shop · mallory@desk · 2026-01-31$/;
/** Characters that hide text, reorder text or control a terminal, no matter where they appear. */
const INVISIBLE =
  /[^\n\t\P{Cc}]|[\u00ad\u061c\u2800\u3164]|[\u200b\u200e\u200f]|[\u2028-\u202e]|[\u2060-\u206f]|\ufeff|[\u{e0000}-\u{e0fff}]/gu;
const invisibleIn = (text: string): readonly string[] => text.match(INVISIBLE) ?? [];
const ACTS = /^(?:link|image|html|definition|footnote)/;

/** @returns the number of entries */
function checkForm(markdown: string): number {
  assert.deepEqual(invisibleIn(markdown), []);
  const blocks = blocksOf(markdown);
  assert.deepEqual(
    blocks.flatMap(typesIn).filter((type) => ACTS.test(type)),
    [],
  );
  for (const block of blocks) assert.doesNotMatch(block.type === 'code' ? '' : textOf(block), /evil|end$|Title/);
  const at = blocks.flatMap(({ type, depth }, index) => (type === 'heading' && depth === 2 ? [index] : []));
  for (const index of at) {
    const [heading, fence] = blocks.slice(index);
    assert.match(heading === undefined ? '' : textOf(heading), OUR_HEADING);
    assert.equal(fence?.type, 'code');
  }
  return at.length;
}

describe('T20: untrusted text is fenced', () => {
  let hub: HubProcess;
  let reader: CliProject;

  before(async () => {
    assert.ok(HOSTILE_ENTRIES.length >= 200);
    hub = await startHub();
    const { token } = await registerClient(hub, 'shop', 'mallory@desk');
    const session = await openSession({ address: hub.address, token });
    for (let at = 0; at < HOSTILE_ENTRIES.length; at += MAX_BATCH_ENTRIES) {
      const results = await session.publish(HOSTILE_ENTRIES.slice(at, at + MAX_BATCH_ENTRIES));
      assert.ok(results.every((result) => 'sequence' in result));
    }
    await session.close();
    reader = await newProject('reader');
    await connect(reader, hub);
    succeeded(await reader.ctx(['connection', 'sync']));
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  const checkWhole = (text: string): void => {
    for (const whole of WHOLE_TEXTS) assert.ok(text.includes(whole), whole);
  };

  it('in the Markdown export', () => {
    const texts = ENTRY_TYPES.map((type) => reader.read(`hub/${type}s.md`));
    assert.equal(
      texts.reduce((count, text) => count + checkForm(text), 0),
      HOSTILE_ENTRIES.length,
    );
    checkWhole(texts.join(''));
  });

  it("in an agent's context packet", async () => {
    const { stdout } = succeeded(await reader.ctx(['agent', '--include-hub', '--budget', '100000']));
    const [, shared = ''] = stdout.split(/^(?=# Shared by other projects$)/m);
    assert.equal(checkForm(shared), HOSTILE_ENTRIES.length);
    checkWhole(shared);
  });

  it("in an agent's search and read results", async () => {
    const agent = await startAgent(reader);
    try {
      const recent = await agent.call('recent_team_knowledge', { days: 3650 });
      assert.equal(checkForm(recent), 0);
      const found = await agent.call('search_team_knowledge', { query: 'title end hidden click evil', limit: 50 });
      assert.equal(checkForm(found), 0);
      for (let at = 0; at < HOSTILE_ENTRIES.length; at += 20) {
        const ids = HOSTILE_ENTRIES.slice(at, at + 20).map(({ id }) => id);
        assert.equal(checkForm(await agent.call('get_team_entries', { ids })), ids.length);
      }
    } finally {
      await agent.close();
    }
  });

  it('in editor documents', () => {
    const documents = logEntries(hub.dataDir).map((entry) => toHoverMarkdown(layOutEntry(entry)));
    for (const document of documents) assert.deepEqual(invisibleIn(document), []);
    // untrusted-markdown.test.ts checks that these documents are inert.
    checkWhole(documents.flatMap((document) => blocksOf(document).map(textOf)).join('\n'));
  });

  it('in a terminal: lists show one line per entry with the title last, and full entries use the same fenced form', async () => {
    const { stdout } = succeeded(await reader.ctx(['list']));
    const lines = stdout.trimEnd().split('\n');
    assert.equal(lines.length, HOSTILE_ENTRIES.length);
    for (const line of lines) {
      assert.match(line, /^hostile-\d+\. +(?:decision|learning|convention|task) +2026-01-31 +shop +\S/);
      assert.deepEqual(invisibleIn(line), []);
    }
    checkWhole(stdout);
    for (let sequence = 1; sequence <= HOSTILE_ENTRIES.length; sequence += 31) {
      assert.equal(checkForm(succeeded(await reader.ctx(['show', String(sequence)])).stdout), 1);
    }
  });
});
