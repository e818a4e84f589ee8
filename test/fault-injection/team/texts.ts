/**
 * The texts that the simulated team writes, and a parser for them that shares no code with the product. Each entry has
 * a topic in its title, and each edit writes a word that no other text has, so any output shows which version it is.
 */

import fs from 'node:fs';
import path from 'node:path';

export const KINDS = {
  alpha: 'decision',
  bravo: 'decision',
  charlie: 'decision',
  delta: 'decision',
  echo: 'decision',
  foxtrot: 'decision',
  golf: 'decision',
  hotel: 'decision',
  lima: 'learning',
  mike: 'learning',
  romeo: 'rule',
  sierra: 'rule',
} as const;

export type Topic = keyof typeof KINDS;
export const TOPICS = Object.keys(KINDS) as readonly Topic[];

export interface Text {
  readonly topic: Topic;
  /** Such as `w12`. It is empty in the version that announces a deleted rule. */
  readonly word: string;
  /** The lines that `ctx review` writes. */
  readonly verdict: string;
  readonly isRetired: boolean;
  readonly isProposed: boolean;
  readonly hasQuestion: boolean;
  readonly isReformatted: boolean;
}

export type Texts = ReadonlyMap<Topic, Text>;

export const WORD = /\bw\d+\b/;
export const ENTRY_FILES = { decision: '.context/DECISIONS.md', learning: '.context/LEARNINGS.md' } as const;
export const RULES_FOLDER = '.context/rules';

export const formatTitle = (topic: Topic): string => `Topic ${topic}`;
export const formatBody = (word: string): string => `Says ${word}, *really*.`;
/** Changes what a formatter would change. */
export const reformat = (markdown: string): string => markdown.replaceAll(', *really*.', ',\n_really_.');

export function getFile(topic: Topic): string {
  const kind = KINDS[topic];
  return kind === 'rule' ? `${RULES_FOLDER}/${topic}.md` : ENTRY_FILES[kind];
}

/** Finds the topic in a title, or in the first line of an entry. */
export function findTopic(text: string): Topic | undefined {
  const name = /^.*\b(?:Topic|Rule) (\w+)/.exec(text)?.[1];
  return TOPICS.find((topic) => topic === name);
}

export function parseText(content: string): Text | undefined {
  const topic = findTopic(content);
  // Only a file has the successor's title.
  const verdict =
    content
      .replace(/(?<=Superseded by \S+) ".*"/, '')
      .match(/^\*\*(?:Status|Confirmed)\*\*: .*/gm)
      ?.join(' ') ?? '';
  return (
    topic && {
      topic,
      word: WORD.exec(content)?.[0] ?? '',
      verdict,
      isRetired: /\*\*: (?:Retired|Superseded|Removed)/.test(verdict),
      isProposed: verdict.includes('**: Proposed'),
      hasQuestion: /^\*\*Questions\*\*: /m.test(content),
      isReformatted: content.includes('_really_'),
    }
  );
}

/** Splits Markdown before each heading. Joining the parts gives the original. */
export const splitAtHeadings = (markdown: string): string[] => markdown.split(/^(?=##? )/m);

export const parseTexts = (markdown: string): Texts =>
  new Map(
    splitAtHeadings(markdown)
      .flatMap((part) => parseText(part) ?? [])
      .map((text) => [text.topic, text]),
  );

export function readTexts(root: string): Texts {
  const files = [...new Set(TOPICS.map((topic) => path.join(root, getFile(topic))))];
  return parseTexts(files.flatMap((file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : [])).join('\n'));
}

export const isSameText = (a: Text | undefined, b: Text | undefined): boolean =>
  a !== undefined &&
  a.topic === b?.topic &&
  a.word === b.word &&
  a.verdict === b.verdict &&
  a.hasQuestion === b.hasQuestion;

/** Only the hash of a retracted version is left, so ctx takes a reformatted copy of it for an edit. */
export const isExactCopy = (a: Text, b: Text): boolean => isSameText(a, b) && a.isReformatted === b.isReformatted;

/** A superseded entry rightly becomes current again if its replacement goes away. */
export const isSuperseded = ({ verdict }: Text): boolean => verdict.includes('Superseded');

export const isAccepted = ({ isRetired, isProposed }: Text): boolean => !isRetired && !isProposed;

export const isRemoval = ({ verdict }: Text): boolean => verdict.includes('has removed it');

export const describeText = (text: Text | undefined): string =>
  text === undefined
    ? 'nothing'
    : `"${`${text.word} ${text.verdict}`.trim()}"${text.hasQuestion ? ' with a question' : ''}`;
