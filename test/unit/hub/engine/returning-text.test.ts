/** Erased and hidden text doesn't return as another entry, and no harmless text is taken for it. */

import assert from 'node:assert/strict';
import { parseNewDocument } from '../../../../core/documents/authoring/entry-document';
import type { StampedEntry } from '../../../../core/model/entry/entry';
import { PLACEHOLDER_TEXT } from '../../../../core/model/entry/shared-versions';
import type { MarkRequest } from '../../../../core/model/protocol/requests';
import { admitVersions, storeVersions } from '../../../../hub/engine/entrance';
import { redactAgain } from '../../../../hub/engine/lost-entries';
import { markEntries, OPERATOR } from '../../../../hub/engine/mark-entries';
import { type GuardedLog, openMarkedLog } from '../../../../hub/engine/marked-log';
import { reduceBody } from '../../../../hub/withholding/comparable-body';
import { diskWith, openOn } from '../../../fault-injection/simulation/stopped-stores';
import { accepted, entry } from '../../../support/entries';
import { recordContent } from '../../../support/record-content';

const LESSON = 'Walrus Bank leaves us in March.';
const NOTE = `Migartion\n\n**Context**: They told Ada.\n\n**Lesson**: ${LESSON}`;
const RETITLED = NOTE.replace('Migartion', 'Migration');
const LATER = '2099-01-01T00:00:00Z';

const SECTIONS = `## Context\n\nThey told Ada.\n\n## Decision\n\n${LESSON}`;
const adr = (document: string, title = 'Leave'): string => recordContent({ title, path: `${title}.md`, document });
const rule = (name: string, prose: string, pattern = 'a+'): string =>
  `${prose}\n\n\`\`\`yaml\nrule: ${name}\nfile: "${name}.md"\nforbid: ${pattern}\n\`\`\``;

describe("an entry's body", () => {
  it('is the same under any title, status, place and formatting', () => {
    const texts = [
      NOTE,
      RETITLED,
      `Other\n\n**Status**: Retired, because it is old\n\n**Context**: They told Ada.\n\n**Lesson**: ${LESSON}`,
      `${NOTE}\n\n**About**: \`src\`\n\n**Not confirmed**: It is gone\n\n**Source**: docs/other.md`,
      'Other\n\nthey  told *Ada*\n\n- Walrus Bank\n  leaves us in March',
      adr(SECTIONS),
      adr(`Date: 2025-01-05\n\n## Status\n\nAccepted\n\n${SECTIONS}`, 'Moved'),
      adr(`## Status\n\nSuperseded by [ADR 7](0007-stay.md)\n\n${SECTIONS}`),
      adr(`---\ntitle: Leave\nstatus: proposed\ndate: 2025-01-05\n---\n\n${SECTIONS}`),
      adr(`- **Status:** Deprecated\n- **Date:** 2025-01-05\n\n${SECTIONS}`),
    ];
    // Hubs store hashes of this.
    for (const text of texts) assert.equal(reduceBody(text), 'theytoldadawalrusbankleavesusinmarch', text);
    assert.equal(reduceBody(rule('old', NOTE)), reduceBody(rule('new', RETITLED)));
  });

  it('is the same wherever its lines are wrapped', () => {
    const paragraphs = [
      '**Status:** Accepted | **Date:** 2026-04-03 | **Review:** 2027-04-03',
      'We met in 2024. They made one decision: to leave (see note 2) in March.',
    ];
    for (const toContent of [adr, (text: string) => `Leave\n\n${text}`]) {
      const text = paragraphs.join('\n\n');
      const wrapped = [...text.matchAll(/ (?!\|)/g)].map(
        ({ index }) => `${text.slice(0, index)}\n${text.slice(index + 1)}`,
      );
      for (const other of wrapped) assert.equal(reduceBody(toContent(other)), reduceBody(toContent(text)), other);
    }
    assert.equal(reduceBody(adr('Do:\n1. Ask\n1. Leave')), reduceBody(adr('Do:\n\n1. Ask\n\n2. Leave')));
  });

  it('is the same for an ADR, and for an entry that is made from its file in another folder', () => {
    const headers = [
      '# Leave\n\n**Status:** Accepted | **Date:** 2026-04-03 | **Review:** 2027-04-03',
      '# Leave\n\nStatus: Accepted · Date: 2026-04-03 · Owner: Ada',
      '# Leave\n\nDate: 2026-04-03\n\n## Status\n\nAccepted',
      '# Leave\n\n- Status: Accepted\n- Deciders: Ada',
      '# Leave\n\n| Status | Date | Author |\n|---|---|---|\n| Accepted | 2026-04-03 | Ada |',
      '---\nstatus: accepted\ndate: 2026-04-03\ntags: [bank]\n---\n\n# Leave',
      '---\nstatus: accepted\namends: []\n---\n\n# Leave\n\n**Status:** accepted · **Date:** 2026-04-03',
    ];
    for (const header of headers) {
      const file = `${header}\n\n${SECTIONS} See [the plan](../plan.md).`;
      const { title, body } = parseNewDocument('learning', file.replace('../plan.md', '/docs/plan.md'));
      assert.equal(reduceBody(`${title}\n\n${body}`), reduceBody(adr(file.replace('# Leave\n\n', ''))), header);
    }
  });

  it('differs if anything else does, and is the title of an entry without prose', () => {
    const template = '## Status\n\nProposed\n\n## Considered Options\n\n## Decision';
    const texts = [
      NOTE,
      NOTE.replace('Walrus Bank', 'A customer'),
      `${NOTE} Export their data.`,
      `Migartion\n\n**Lesson**: ${LESSON}`,
      ...['Ada', 'Bob'].map((owner) => adr(`Status: Accepted | Owner: ${owner}\n\n${SECTIONS}`)),
      ...['one', 'two'].map((key) => adr(`See [the plan](https://example.org/${key}/plan).`)),
      rule('a', NOTE),
      rule('a', NOTE, 'a*'),
      ...['One', 'Two'].flatMap((title) => [
        `${title} task`,
        `${title} decision\n\n**Status**: Accepted\n\n**About**: \`src\``,
        adr(template, title),
        rule('a', title),
      ]),
    ];
    assert.equal(new Set(texts.map(reduceBody)).size, texts.length);
  });
});

describe('text that returns as another entry', () => {
  let disk: ReturnType<typeof diskWith>;
  let log: GuardedLog;

  const mark = (kind: MarkRequest['mark'], id = 'first') =>
    markEntries(log.engine, log.hiddenEntries, { mark: kind, reason: '', of: { origin: 'alpha', id } }, OPERATOR);

  /** @returns the reason for a rejection, or else `stored` or `duplicate` */
  async function share(id: string, content: string, more: Partial<StampedEntry> = {}, mayRead = true) {
    const version = entry(id, { content, timestamp: LATER, ...more });
    const admission = await admitVersions(log, [version], { stamp: accepted, mayRead: () => mayRead });
    const [result] = await storeVersions(log.engine, admission);
    return result?.kind === 'refused' ? result.error.message : (result?.kind ?? '');
  }

  beforeEach(async () => {
    disk = diskWith(new Map());
    log = await openMarkedLog(await openOn(disk));
    await share('first', NOTE, { meta: { source_hash: 'file' } });
  });
  afterEach(() => log.engine.close());

  for (const kind of ['redacted', 'hidden'] as const) {
    it(`is rejected if it was ${kind}, in any of its versions, also after a restart`, async () => {
      await share('second', 'Migartion\n\nPIN 4711', { supersedes: 'first' });
      await share('other', 'Other\n\nHarmless.');
      await mark(kind);
      for (const isRestarted of [false, true]) {
        if (isRestarted) log = await log.engine.close().then(async () => openMarkedLog(await openOn(disk)));
        const reasons = [
          await share('retitled', RETITLED, { client: 'bob@desk', type: 'task' }),
          await share('short', 'Door\n\nPIN 4711'),
          await share('same-file', 'Read\n\nAnother parser read this.', { meta: { source_hash: 'file' } }),
          await share('orphan', RETITLED, { supersedes: 'retitled' }),
          await share('pasted', RETITLED, { supersedes: 'other' }),
        ];
        for (const reason of reasons) assert.match(reason, /^This is the text of entry first, .*share --id first/);
      }
      assert.equal(await share('guess', RETITLED, {}, false), "The hub doesn't accept this entry. Ask an operator.");
    });

    it(`isn't a correction, a part of what was ${kind}, or a twin that readers have`, async () => {
      await share('twin', RETITLED);
      await mark(kind);
      assert.equal(await share('twin', RETITLED), 'duplicate');
      const results = [
        await share('twin-retired', `${RETITLED}\n\n**Status**: Retired`, { supersedes: 'twin' }),
        await share('clean', RETITLED.replace('Walrus Bank', 'A customer')),
        await share('some-lines', 'Rumors\n\n**Context**: They told Ada.\n\n**Lesson**: Ask Ada.'),
        await share('elsewhere', NOTE, { origin: 'beta' }),
        await share('new-title', RETITLED, { supersedes: 'first' }),
      ];
      assert.deepEqual([...new Set(results)], ['stored']);
    });
  }

  it('is rejected as a later version of a hidden entry, until that is unhidden', async () => {
    await mark('hidden');
    await share('second', 'Migartion\n\nAn edit for no reader.', { supersedes: 'first' });
    assert.match(await share('copy', 'Copy\n\nAn edit for no reader.'), /an operator has hidden/);
    await mark('shown');
    assert.equal(await share('copy', 'Copy\n\nAn edit for no reader.'), 'stored');
  });

  it('is known by its whole text and its file if its erasure stored no hash of its body', async () => {
    const version = { origin: 'alpha', type: 'decision', id: 'first' } as const;
    await redactAgain(log.engine, { version, client: 'operator', countsFrom: '2026-02-01T00:00:00Z', isLost: false });
    assert.match(await share('same-text', NOTE), /was retracted or redacted/);
    assert.match(await share('same-file', RETITLED, { meta: { source_hash: 'file' } }), /was retracted or redacted/);
    assert.equal(await share('retitled', RETITLED), 'stored');
  });

  it("isn't the placeholder for another retraction", async () => {
    for (const id of ['one', 'two']) {
      assert.equal(await share(id, PLACEHOLDER_TEXT), 'stored');
      await mark('redacted', id);
    }
  });

  it('is looked up without reading a withheld line again', async () => {
    await share('gone', 'Gone\n\nErased.');
    await mark('redacted', 'gone');
    await mark('hidden');
    await share('warm', 'Warm\n\nReads them once.');
    const fail = () => assert.fail('The log was read');
    const { engine } = log;
    const { find, readAfter, readLines } = engine;
    Object.assign(engine, { find: fail, readAfter: fail, readLines: fail });
    const result = await share('new', 'New\n\nHarmless.');
    Object.assign(engine, { find, readAfter, readLines });
    assert.equal(result, 'stored');
  });
});
