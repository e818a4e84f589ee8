import assert from 'node:assert/strict';
import {
  readStatedStatus,
  removeStatements,
  settleStatus,
} from '../../../../../core/documents/authoring/document-status';
import {
  fromEntryDocument,
  parseNewDocument,
  toEntryDocument,
} from '../../../../../core/documents/authoring/entry-document';
import { nestInput } from '../../../../../core/model/context-files/nest-body';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { renderInput } from '../../../../../core/model/context-files/render';
import type { EntryType } from '../../../../../core/model/entry/entry';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { extractSummary } from '../../../../../core/reading/search/excerpts';

const SECTIONS = '## Context\n\nCarts are large.\n\n## Decision Outcome\n\nWe store them in Redis.';
const HEAD = '## [2026-06-01-120000] Carts\n\n<!-- ctx:id=own -->';

/** @returns the entry as it is in its file */
function add(document: string, type: EntryType = 'decision', file = ''): string {
  const { title, body = '' } = parseNewDocument(type, document);
  const settled = settleStatus({ type, title, body }, readStatedStatus(type, document, file));
  const date = '2026-06-01-120000';
  return renderInput(nestInput({ type, title, body: settled, id: 'own', date, fields: {}, isWholeText: true }));
}

const edit = (entry: string, from: string, to: string): string =>
  fromEntryDocument('decision', entry, toEntryDocument('decision', entry).replace(from, to));
const readContent = (entry: string, type: EntryType = 'decision'): string =>
  parseContext(type, entry).entries[0]?.content ?? '';
const readStage = (entry: string, type: EntryType = 'decision'): string =>
  getDeclaredStage({ type, content: readContent(entry, type) });

/** `@` is the status. */
const FORMS = [
  '# Carts\n\n## Status\n\n@',
  '# Carts\n\nStatus\n------\n@',
  '# Carts\n\n## Status: @',
  '# Carts\n\nStatus: @',
  '# Carts\n\n**Status:** @',
  '# Carts\n\n**Date:** 2026-07-05\n**Status:** @',
  '# Carts\n\n> **Status**: @',
  '# Carts\n\n* Status: @\n* Deciders: the team',
  '# Carts\n\n * Status: @\n * Deciders: the team',
  '---\ntitle: Baskets\n---\n# ADR-12\n\n| | |\n|-|-|\n| Date | 2026-07-05 |\n| Status | @ |',
  '# Carts\n\n| Name | Value |\n|---|---|\n| Status | @ |\n| Date | 2026-07-05 |',
  '# Carts\n\n## Statut\n\n@\n\nAmends [ADR 2](0002.md).',
  '---\nstatus: @ # one of several\ndate: 2026-07-05\n---\n# Carts',
  '+++\nstatus = "@"\n+++\n# Carts',
  '---\nstatus: @\n---\n# Carts\n\n## Status\n\n@',
];
const STAGES = { Accepted: 'current', Proposed: 'proposed', Rejected: 'obsolete' };

describe("a document's status", () => {
  for (const form of FORMS) {
    it(`counts, is written once and can be edited, in ${JSON.stringify(form)}`, () => {
      for (const [status, stage] of Object.entries(STAGES)) {
        const document = `${form.replaceAll('@', status)}\n\n${SECTIONS}`;
        const entry = add(document);
        assert.equal(readStage(entry), stage, entry);
        assert.equal(entry.split(status).length, 2, entry);
        assert.equal(readStage(edit(entry, status, 'Deprecated')), 'obsolete', entry);
        assert.equal(readStage(entry.replace(status, 'Approved')), 'current', entry);
        assert.equal(extractSummary(readContent(entry)), 'We store them in Redis.');
        assert.equal(readStage(fromEntryDocument('decision', `${HEAD}\n\nOld.`, document)), stage);
      }
    });
  }

  it('keeps a history or a table, and sums it up in the field', () => {
    for (const text of [
      '## Status\n\n| Date | Status |\n|---|---|\n| 2026-01-01 | Rejected |',
      '| Status | Date | Owner |\n|---|---|---|\n| Rejected | 2026-01-01 | Ada |',
    ]) {
      const entry = add(`# Carts\n\n${text}\n\n${SECTIONS}`);
      assert.ok(entry.includes(text), entry);
      assert.equal(readStage(entry), 'obsolete');
      assert.equal(readStage(edit(entry, '**Status**: Rejected', '**Status**: Accepted')), 'current');
      assert.equal(readStage(edit(entry, '| Rejected', '| Accepted')), 'current');
    }
  });

  it("doesn't take the place of a summary, and neither do other labels", () => {
    const labels = '| | |\n|-|-|\n| Date | 2026-07-05 |\n| Status | Draft |\n\nDeciders: the team';
    assert.equal(extractSummary(readContent(add(`# Carts\n\n${labels}\n\n## What\n\nA mesh.`))), 'A mesh.');
  });

  it("isn't that of an option or a phase", () => {
    const rest = '## Rollout\n\n**Status**: Cancelled\n\n## Notes\n\nNone so far.';
    assert.equal(readStage(add(`# Carts\n\n## Status\n\nAccepted\n\n${SECTIONS}\n\n${rest}`)), 'current');
  });

  it('comes from a folder only among ADRs', () => {
    const document = `# Carts\n\n${SECTIONS}`;
    assert.equal(readStage(add(document, 'decision', 'docs/adr/rejected/0003-carts.md')), 'obsolete');
    assert.equal(readStage(add(document, 'decision', 'drafts/carts.md')), 'current');
  });

  it('leaves a stored entry as it is, until it is edited', () => {
    const stored = `${HEAD}\n\n### Status\n\nRejected\n\n### Context\n\nCarts are large.`;
    assert.equal(readStage(stored), 'current');
    assert.equal(edit(stored, 'no such text', ''), stored);
    assert.equal(readStage(edit(stored, 'large', 'huge')), 'obsolete');
    const retired = `${stored.replace('Rejected', 'Accepted')}\n\n**Status**: Retired on 2026-07-01`;
    assert.equal(edit(retired, 'large', 'huge'), retired.replace('large', 'huge'));
  });

  it("isn't taken from an option or another label, in an edit or beside a status", () => {
    for (const body of ['### REST\n\nStatus: Rejected\n\n### gRPC\n\nIt is fast.', 'State: kept in Redis\nSpeed: fast'])
      assert.equal(edit(`${HEAD}\n\n${body}`, 'fast', 'quick'), `${HEAD}\n\n${body.replace('fast', 'quick')}`);
    assert.match(add('# Carts\n\nStatus: Draft\nState: kept in Redis\nSpeed: fast'), /\nState: kept in Redis\nSpeed/);
  });

  it('loses no sentence to an option that overrides it', () => {
    const body = `## Status\n\nProposed. Legal must sign first.\n\n${SECTIONS}`;
    assert.equal(removeStatements(body), body);
    assert.equal(removeStatements(`## Status\n\nProposed.\n\n${SECTIONS}`), SECTIONS);
  });

  it('retires a learning only if it is about the text, and not about an incident', () => {
    const rest = '## Timeline\n\nThe deploy was rolled back.';
    for (const form of FORMS) {
      const readLearningStage = (status: string): string =>
        readStage(add(`${form.replaceAll('@', status)}\n\n${rest}`, 'learning'), 'learning');
      for (const status of ['Closed', 'Cerrado', 'Resolved (rolled back)', 'Ended'])
        assert.equal(readLearningStage(status), 'current', `${form} ${status}`);
      assert.equal(readLearningStage('Superseded'), 'obsolete', form);
    }
  });
});
