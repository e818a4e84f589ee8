/** The reason that a status gives for a retirement, as ctx and as people write it. */

import assert from 'node:assert/strict';
import { findRetirementReason } from '../../../../../core/reading/view/retirement-reason';

const toEntry = (status: string): string => `Use carts\n\n**Status**: ${status}\n\n**Context**: Why: they roll.`;
const toRecord = (document: string): string =>
  `Use carts\n\n**Status**: Deprecated\n\n**Document**:\n${document.replaceAll(/^/gm, '> ')}\n\n**Source**: docs/adr/1.md`;

describe("a retirement's reason", () => {
  const statuses: readonly (readonly [status: string, reason?: string])[] = [
    ['Retired on 2026-01-02: Too slow: really (we measured)', 'Too slow: really (we measured)'],
    ['Retired on 2026-01-02'],
    ['Retired, because its project has removed it', 'its project has removed it'],
    ['Superseded by "Vans: a plan" (vans) on 2026-01-02: Too slow', 'Too slow'],
    ['Superseded by "Vans: a plan" (vans) on 2026-01-02'],
    ['Superseded by [ADR-2: Vans](0002-vans.md): Too slow', 'Too slow'],
    ['Superseded by [ADR-2: Vans](0002-vans.md)'],
    ['Superseded by ADR-2: Vans'],
    ['**Deprecated** — the `cart` is *gone*', 'the cart is gone'],
    ['Rejected because nobody pulls them', 'nobody pulls them'],
    ['Deprecated: 2026-01-02'],
    ['Veraltet: zu langsam', 'zu langsam'],
  ];
  for (const [status, reason] of statuses) {
    it(`is ${reason === undefined ? 'missing' : 'found'} in "${status}"`, () => {
      assert.equal(findRetirementReason({ content: toEntry(status), stage: 'obsolete' }), reason);
    });
  }

  it("is found wherever a record's document has its status", () => {
    for (const document of [
      '## Status\n\nDeprecated: Too slow\n\n## Context\n\nWhy: they roll.',
      '---\nstatus: "deprecated: Too slow"\n---\n\nThey roll.',
      '* Status: deprecated: Too slow\n* Date: 2025-01-05',
      '| Status | Deprecated: Too slow |\n| --- | --- |',
    ])
      assert.equal(findRetirementReason({ content: toRecord(document) }), 'Too slow', document);
  });

  it('is that of a draft retirement, and nothing for an entry that applies', () => {
    const proposed = {
      title: '',
      content: toEntry('Retired on 2026-01-02: Too slow'),
      declaredStage: 'obsolete',
    } as const;
    const entry = { content: toEntry('Accepted: for now'), proposed };
    assert.equal(findRetirementReason({ ...entry, draft: { client: 'ada@laptop', branch: 'try' } }), 'Too slow');
    assert.equal(findRetirementReason(entry), undefined);
  });
});
