/** The texts that the simulated team writes, and the files that hold them. Each text has a word that no other has. */

import fs from 'node:fs';
import path from 'node:path';

export const KINDS = ['decision', 'record', 'learning', 'convention', 'task', 'rule'] as const;
export type Kind = (typeof KINDS)[number];

export interface Text {
  /** Such as `topic7`. It is also the ID of an entry, and the name of a rule. */
  readonly topic: string;
  readonly kind: Kind;
  /** Such as `rev23`. */
  readonly revision: string;
  readonly stage: 'current' | 'proposed' | 'obsolete';
  /** The topic that has replaced an obsolete decision. */
  readonly successor?: string | undefined;
  /** Changes the name of a record's file, and the title of a decision or learning. */
  readonly name: number;
}

/** What a commit or a working copy has, by topic. */
export type Tree = ReadonlyMap<string, Text>;

const getNumber = ({ topic }: Text): string => topic.replace('topic', '');
/** Records never share a slug, because ctx would take the draft of one for the other, renumbered. */
export const getRecordFile = (text: Text): string =>
  `docs/adr/${getNumber(text).padStart(4, '0')}-plan${getNumber(text)}-name-${text.name}.md`;

/** Tells apart any two texts that readers could. A record's text includes its path. */
export const getKey = (text: Text): string =>
  text.kind === 'record' ? `${text.revision} ${getRecordFile(text)}` : text.revision;

export const findTopic = (content: string): string => /topic\d+/.exec(content)?.[0] ?? '';
export const listRevisions = (content: string): string[] => [...new Set(content.match(/\brev\d+/g))];
/** Like {@link getKey}, for text that ctx has stored. */
export const findKey = (content: string): string =>
  [listRevisions(content)[0], ...(/docs\/adr\/[\w-]+\.md/.exec(content) ?? [])].join(' ');

function formatStatus({ stage, successor }: Text): string {
  if (stage !== 'obsolete') return stage === 'current' ? 'Accepted' : 'Proposed';
  return successor === undefined ? 'Deprecated' : `Superseded by (${successor})`;
}

function formatEntry(text: Text): string {
  const { topic, kind, revision, stage, name } = text;
  const sentence = `Ship parcels of ${topic} as in ${revision}`;
  const id = `<!-- ctx:id=${topic} -->`;
  if (kind === 'convention') return `- ${sentence} ${id}\n`;
  if (kind === 'task') return `- [${stage === 'current' ? ' ' : 'x'}] ${sentence} ${id}\n`;
  const status = kind === 'decision' ? `\n**Status**: ${formatStatus(text)}\n` : '';
  return `## [2026-01-05-100000] Title ${name} of ${topic}\n\n${id}\n\n${sentence}.\n${status}\n`;
}

const formatRecord = (text: Text): string =>
  `# ${getNumber(text)}. Use ${text.topic}\n\nDate: 2025-01-05\n\n## Status\n\n${formatStatus(text)}\n\n` +
  `## Context\n\nThe old way is too slow.\n\n## Decision\n\nShip parcels as in ${text.revision}.\n`;

const ENTRY_FILES = [
  ['decision', 'DECISIONS.md', '# Decisions'],
  ['learning', 'LEARNINGS.md', '# Learnings'],
  ['convention', 'CONVENTIONS.md', '# Conventions\n\n## General'],
  ['task', 'TASKS.md', '# Tasks\n\n### General'],
] as const;

export function writeTree(root: string, tree: Tree): void {
  const write = (file: string, content: string): void => {
    fs.mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    fs.writeFileSync(path.join(root, file), content);
  };
  const select = (kind: Kind): Text[] => [...tree.values()].filter((text) => text.kind === kind);
  for (const folder of ['docs/adr', '.context/rules'])
    fs.rmSync(path.join(root, folder), { recursive: true, force: true });
  for (const [kind, file, heading] of ENTRY_FILES)
    write(`.context/${file}`, `${heading}\n\n${select(kind).map(formatEntry).join('')}`);
  for (const text of select('record')) write(getRecordFile(text), formatRecord(text));
  for (const { topic, revision } of select('rule'))
    write(`.context/rules/${topic}.md`, `# Ship parcels of ${topic} as in ${revision}\n`);
}
