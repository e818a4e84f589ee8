/**
 * Worst-case input that a user could send or commit. Each text is full of near misses, which almost match a pattern or
 * almost end a loop. If you add a pattern that runs on untrusted text, add the pattern's worst case here.
 */

/** Generates text of a given size in bytes. */
export type SizedText = (bytes: number) => string;

const run =
  (unit: string, before = '', after = 'x'): SizedText =>
  (bytes) =>
    before + unit.repeat((bytes - Buffer.byteLength(before + after)) / Buffer.byteLength(unit)) + after;

export const plainText: SizedText = run('Plain words, as people write them in a line of a decision.\n');

export const WORST_TEXTS: Readonly<Record<string, SizedText>> = {
  'byte order marks at the start': run('\ufeff'),
  'byte order marks in an entry': run('\ufeff', '## [2026-01-01] a\n\n'),
  'white space in a heading': run(' ', '## [2026-01-01] a'),
  'white space in a task with a tag': run(' ', '- [ ] #a'),
  'white space before half an id': run(' ', '## a', '<!-- ctx:id=a'),
  'blank lines between words': run('\n \t', 'x'),
  'marks behind a heading': run('#', '# a '),
  'marks and spaces behind a heading': run('# '),
  'tildes before a line separator': run('~', '', '\u2028x'),
  'backticks of two lengths': run('`` ` '),
  'fences that list items end': run('- ```\n'),
  'link definitions that use each other': run('[a]: b\n[^a]: [a] [^a]\n\n', '# a\n\n## [2026-01-01] a\n\n[^a]\n\n'),
  'brackets near a link definition': run('[a\\]', '[a]: b\n\n'),
  'wiki links and path tags that never end': run('[[a|b ]({{ site.url }}{% link a '),
  'commented-out entries and separators': run('<!-- ## a -->\n\n---\n\n', '# a\n\n## [2026-01-01] a\n\n'),
  'comments without an end': run('<!-- '),
  'regions of other tools between headings': run('<!-- A:START -->\n\n<!-- A:END -->\n\n# x\n'),
  'code between lines of an item': run('  a\n\n      b\n\n', '- x\n\n'),
  'attributes of a tag without an end': run(' b="c"', '<a', ' <'),
  'punctuation as a value': run('.', '## [2026-01-01] a\n\n**Context**: a'),
  'names of fields without an end': run('**a'),
  'quotations between paragraphs': run('> @a\n\n@a\n\n'),
  'list marks': run('* '),
  'blank lines of a list as deep as it gets': run('\n', '- '.repeat(100)),
  headings: run('# x\n'),
  'white space before no reason': run(' ', 'Chosen option: a'),
  'stars in a row of a table': run('*', '| a'),
  'empty fields between sections': run('**Context**:\n\n## a\n\nb\n---\n\n', '# a\n\n'),
  'rules between comments at the end': run('\n---\n<!-- a -->', '# a\n\nb\n', ''),
  underlines: run('\n---', 'x'),
  'tags of one task': run('#t ', '- [ ] '),
  'joiners that join nothing': run('\u200d'),
  controls: run('\u0001'),
  'flags without an end': run('🏴\u{e0067}'),
  'headers of keys': run(`---- BEGIN PRIVATE KEY-----${'Ab: '.repeat(100)}`),
};
