/** Splits a project's instruction files into passages that can be compared with entries. */

import { BACKTICK_FENCE } from '../../base/code-fence';
import { findAgentBlock } from '../../rules/base/agent-block';

/** The files in which a project tells agents and contributors how to work. */
export const GUIDELINE_FILES = [
  'AGENTS.md',
  'CLAUDE.md',
  '.claude/CLAUDE.md',
  'GEMINI.md',
  '.github/copilot-instructions.md',
  '.cursorrules',
  'CONTRIBUTING.md',
  '.github/CONTRIBUTING.md',
];

const LIST_MARKER = /^\s*(?:[-*+]|\d+[.)])\s+/;

/**
 * Returns each paragraph, list item and table row as one line of text. Headings and the ctx block are skipped.
 * @throws HubError `bad_data` if the ctx block is malformed
 */
export function splitGuidelines(text: string): { readonly line: number; content: string }[] {
  const { start = 0, end = 0 } = findAgentBlock(text) ?? {};
  const lines = (text.slice(0, start) + text.slice(start, end).replaceAll(/[^\n]/g, '') + text.slice(end)).split('\n');
  const passages: { line: number; content: string }[] = [];
  let currentPassage: { content: string } | undefined;
  for (const [index, line] of lines.entries()) {
    const content = line.replace(LIST_MARKER, '').trim();
    if (content === '' || content.startsWith('#') || content.startsWith(BACKTICK_FENCE)) currentPassage = undefined;
    else if (currentPassage !== undefined && !LIST_MARKER.test(line) && !content.startsWith('|'))
      currentPassage.content += ` ${content}`;
    else currentPassage = passages[passages.push({ line: index + 1, content }) - 1];
  }
  return passages;
}
