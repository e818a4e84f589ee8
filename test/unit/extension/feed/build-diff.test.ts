/** What a card shows of an edit. */

import assert from 'node:assert/strict';
import { buildBriefDiff } from '../../../../extension/feed/pages/build-diff';
import { printHtml } from '../../../support/print-html';

describe("an edit's brief diff", () => {
  it('shows only the words around a typo in a long text', () => {
    const write = (word: string): string => `Title\n\n${'Before. '.repeat(200)}${word} ${'After. '.repeat(200)}\n\nEnd`;
    const html = printHtml(buildBriefDiff(write('recieve'), write('receive')) ?? []);
    assert.match(html, /<del>….*<mark>recieve<\/mark>.*…<\/del><ins>….*<mark>receive<\/mark>.*…<\/ins>/);
    assert.doesNotMatch(html, /Title|End/);
    assert.ok(html.length < 500, html);
  });

  it('says how many changed lines it leaves out, and keeps markup as text', () => {
    const html = printHtml(buildBriefDiff('Title', `Title${'\n<button>'.repeat(15)}`) ?? []);
    assert.equal(html.match(/<ins>&#60;button&#62;<\/ins>/g)?.length, 12);
    assert.match(html, /3 more changed lines/);
  });

  it('is empty if only blank lines changed', () => {
    assert.equal(buildBriefDiff('Title\n\nText', 'Title\n\n\nText'), undefined);
  });
});
