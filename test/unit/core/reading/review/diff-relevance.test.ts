/** Tests which entries a diff review selects when other projects have shared thousands. */

import assert from 'node:assert/strict';
import { findRelatedEntries, extractDiffTopic } from '../../../../../core/reading/review/diff-relevance';
import { parseQuery } from '../../../../../core/reading/search/search';

interface Change {
  readonly messages: string;
  readonly file: string;
  readonly lines?: readonly string[];
}

/**
 * Returns the conventions selected for a change.
 * @param usual words that appear in a tenth of all entries; every other word in the conventions appears in only three
 */
function named({ messages, file, lines = [] }: Change, conventions: readonly string[], usual = ''): readonly string[] {
  const entries = conventions.map((content) => ({ id: content, type: 'convention' as const, content }));
  const many = parseQuery(usual).terms;
  const few = parseQuery(conventions.join(' ')).terms;
  const subject = extractDiffTopic([file], lines, messages, []);
  const holding = subject.terms.map((term) => (many.includes(term) ? 300 : 3 * Number(few.includes(term))));
  return findRelatedEntries(subject, entries, { entries: 3_000, length: 300_000, documentFrequencies: holding }).map(
    ({ entry }) => entry.content,
  );
}

describe('entries relevant to a change', () => {
  it('have rare title words in common with the change', () => {
    const rule = ['Specify success and error responses'];
    const change = { messages: 'Log the error response', file: 'src/s3.ts' };
    assert.deepEqual(named(change, rule), rule);
    assert.deepEqual(named(change, rule, 'error response'), []);
  });

  it('need fewer matches in a long title if the words also appear in file names and changed lines', () => {
    const rule = ['Raise when translations are missing, so that nobody ships a page with raw keys to customers abroad'];
    const messages = 'Report missing translations';
    const usual = 'report config app';
    const lines = ['missing_translations: report', 'missing_translations: ignore'];
    assert.deepEqual(named({ messages, file: 'config/missing-translations.yaml', lines }, rule, usual), rule);
    assert.deepEqual(named({ messages, file: 'config/app.yaml' }, rule, usual), []);
  });

  it('have two title words in the same commit message', () => {
    const rule = ['Sessions expire'];
    const file = 'src/sessions/expire.ts';
    assert.deepEqual(named({ messages: 'Expire sessions\n\nSort the menu\n', file }, rule), rule);
    assert.deepEqual(named({ messages: 'Count sessions\n\nExpire coupons\n', file }, rule), []);
  });

  it('must mention versions if only version numbers change', () => {
    const choice = 'Fetch with React Query';
    const versions = 'React Query has an exact version';
    const messages = 'Bump react-query';
    const file = 'package.json';
    const lines = ['"react-query": "^5.9.1",', '"react-query": "^5.10.0",'];
    assert.deepEqual(named({ messages, file, lines }, [choice, versions]), [versions]);
    assert.deepEqual(named({ messages, file, lines: lines.slice(1) }, [choice]), [choice], 'it is new');
    const limits = { messages: 'Lower the rate limit', file, lines: ['"rate-limit": 60', '"rate-limit": 30'] };
    assert.deepEqual(named(limits, ['Rate limits answer 429']), ['Rate limits answer 429'], 'other numbers');
  });

  it('must match much more closely if only prose changes', () => {
    const rule = ['Paths have no trailing slash'];
    const messages = 'Explain trailing slashes';
    const usual = 'explain routes';
    assert.deepEqual(named({ messages, file: 'src/routes.ts' }, rule, usual), rule);
    assert.deepEqual(named({ messages, file: 'docs/routes.md' }, rule, usual), []);
    const forTexts = ['Runbooks name an owner'];
    assert.deepEqual(named({ messages: 'Name the owner of the runbook', file: 'runbook.md' }, forTexts), forTexts);
  });
});
