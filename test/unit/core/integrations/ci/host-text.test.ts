import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { getProjectSuffix, getShareSecretName } from '../../../../../core/integrations/ci/project-slug';
import {
  formatUpdateDescription,
  listReviewReasons,
  type ProposedUpdate,
} from '../../../../../core/integrations/ci/update-description';
import { sha256Hex } from '../../../../../core/machine/files/sha256';
import { nodesOf, textOf } from '../../../../support/markdown';

const PIECES = [
  '@all',
  '\n/merge',
  '\r/close',
  '<img src=x>',
  '[a](b)',
  '-->',
  '`',
  '```',
  '\\',
  ' ',
  '\n\n',
  'Closes #1',
  '[skip ci]',
  '\u2028',
];
const untrustedText = fc.array(fc.constantFrom(...PIECES), { maxLength: 8 }).map((pieces) => pieces.join(''));

function createUpdate(text: string, count = 1): ProposedUpdate {
  const change = { kind: 'renamed', rule: text, previous_rule: text, title: text, author: text, reason: text } as const;
  const source = {
    name: text,
    changed: true,
    reviewed: false,
    changes: Array.from({ length: count }, () => change),
    flags: Array.from({ length: count }, () => ({ rule: text, kind: 'wrong', reason: text })),
    warnings: Array.from({ length: count }, () => text),
  };
  return { folder: `a${text}`, files: [`a${text}`], fingerprint: 'abc', sources: [source] };
}

describe('text for GitHub and GitLab', () => {
  it('keeps untrusted text from becoming a mention, a quick action, a link, HTML or a closing keyword', async () => {
    await fc.assert(
      fc.property(untrustedText, (text) => {
        const markdown = formatUpdateDescription(createUpdate(text));
        assert.doesNotMatch(markdown, /@\w|^\s*\/|Closes #|\[skip ci\]/m);
        assert.deepEqual(nodesOf(markdown, 'html').map(textOf), ['<!-- ctx update abc -->']);
        assert.deepEqual(nodesOf(markdown, 'link'), []);
        assert.doesNotMatch(nodesOf(markdown, 'text').map(textOf).join(''), /[@#<[`\\]/);
      }),
      { seed: 1, numRuns: 100 },
    );
  });

  it("fits a large update within GitHub's limit for a description", () => {
    const markdown = formatUpdateDescription(createUpdate('x'.repeat(5000), 500));
    assert.ok(markdown.length < 65_536, `${markdown.length} characters`);
    assert.match(markdown, /^- 475 more/m);
  });

  it('requires a review for unreviewed sources, flagged rules, changed fixes and files that are not generated', () => {
    const source = { name: 'platform', changed: true, reviewed: true, changes: [], flags: [], warnings: [] };
    const update = {
      folder: '',
      fingerprint: '',
      files: ['.context/followed/platform.md', 'AGENTS.md'],
      sources: [source],
    };
    const addition = {
      kind: 'added',
      rule: 'platform/a',
      previous_rule: null,
      title: '',
      author: null,
      reason: null,
    } as const;
    assert.deepEqual(listReviewReasons(update), []);
    for (const change of [
      { files: ['README.md'] },
      { sources: [{ ...source, changes: [{ ...addition, changes_fix: true }] }] },
      { sources: [source, { ...source, reviewed: false }] },
      { sources: [{ ...source, flags: [{ rule: 'platform/a', kind: 'wrong', reason: '' }] }] },
    ])
      assert.equal(listReviewReasons({ ...update, ...change }).length, 1);
  });

  it('gives each folder its own secret, and a suffix that is safe in a branch name', () => {
    const suffixes = ['', 'a/b', 'a-b', 'a_b', 'A/b', 'a b', 'ü', 'ö', '..a.lock'].map((folder) =>
      getProjectSuffix(folder, sha256Hex),
    );
    assert.deepEqual(suffixes.slice(0, 2), ['', '-a-b']);
    assert.equal(new Set(suffixes.map(getShareSecretName)).size, suffixes.length);
    for (const suffix of suffixes) assert.match(suffix, /^[\w-]*$/);
  });
});
