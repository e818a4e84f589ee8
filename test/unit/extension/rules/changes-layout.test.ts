/** The review of a rule update shows every line, marks what changed, and keeps other people's text as text. */

import assert from 'node:assert/strict';
import { diffLines } from '../../../../extension/feed/pages/build-diff';
import { layOutChanges } from '../../../../extension/rules/rule-layout';
import { printArticle } from '../../../support/print-html';

const SIGNS = { unchanged: ' ', removed: '-', added: '+' };

const formatDiff = (oldText: string, newText: string): string[] =>
  diffLines(oldText, newText).map(({ kind, text }) => SIGNS[kind] + text);

const render = (oldText: string, newText: string): string =>
  printArticle(layOutChanges({ summary: '', notes: [], changes: [{ title: '', description: '', oldText, newText }] }));

describe('the review of changed rules', () => {
  it('keeps the lines between two changes unmarked', () => {
    assert.deepEqual(formatDiff('a\nb\nc', 'x\nb\nc\nd'), ['-a', '+x', ' b', ' c', '+d']);
  });

  it('shows an added or removed rule in full', () => {
    assert.deepEqual(formatDiff('', 'a\n\nb'), ['+a', '+', '+b']);
    assert.deepEqual(formatDiff('a', ''), ['-a']);
  });

  it('marks only the edited line of a long text', () => {
    const oldText = Array.from({ length: 1_000 }, (_, index) => index).join('\n');
    const changes = formatDiff(oldText, oldText.replace('\n500\n', '\nx\n')).filter((line) => !line.startsWith(' '));
    assert.deepEqual(changes, ['-500', '+x']);
  });

  it('loses no line of a text that is too long to compare', () => {
    const oldText = Array.from({ length: 1_000 }, (_, index) => index).join('\n');
    const newText = oldText.replaceAll('0\n', '\n').replaceAll('1\n', '\n');
    const lines = diffLines(oldText, newText);
    const joinWithout = (omittedKind: string): string =>
      lines.flatMap(({ kind, text }) => (kind === omittedKind ? [] : text)).join('\n');
    assert.deepEqual([joinWithout('added'), joinWithout('removed')], [oldText, newText]);
  });

  it('highlights the changed words in an edited line', () => {
    const html = render('Always ask first', 'Always never ask first');
    assert.ok(html.includes('<del>Always ask first</del><ins>Always <mark>never </mark>ask first</ins>'), html);
  });

  it('tells a tab from a space', () => {
    const html = render('all:\n\tmake', 'all:\n make').replaceAll(/<\/?mark>/g, '');
    assert.ok(html.includes('<del>\tmake</del><ins> make</ins>'), html);
  });

  it('shows an invisible character that an update adds', () => {
    assert.doesNotMatch(render('Ask first', 'Ask\u200B first'), /\u200B/);
  });

  it('has no element or link that the source supplied', () => {
    const text = '</ins><img src=x> ![x](https://example.org/x.png) [x](command:ctxHub.newRule)';
    const change = { title: text, description: text, oldText: `${text} a`, newText: `${text} <script>` };
    assert.doesNotMatch(
      printArticle(layOutChanges({ summary: text, notes: [text], changes: [change] })),
      /<(?:img|script|a) ?/,
    );
  });
});
