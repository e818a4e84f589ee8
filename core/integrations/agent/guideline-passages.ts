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

/** Empties the lines of the block that ctx writes, so that the other lines keep their numbers. */
function blankAgentBlock(text: string): string {
  const { start = 0, end = 0 } = findAgentBlock(text) ?? {};
  return text.slice(0, start) + text.slice(start, end).replaceAll(/[^\n]/g, '') + text.slice(end);
}

/**
 * Returns each paragraph, list item and table row as one line of text. Headings and the ctx block are skipped.
 * @throws HubError `bad_data` if the ctx block is malformed
 */
export function splitGuidelines(text: string): { readonly line: number; content: string }[] {
  const lines = blankAgentBlock(text).split('\n');
  const passages: { line: number; content: string }[] = [];
  let currentPassage: { content: string } | undefined;
  for (const [index, line] of lines.entries()) {
    const content = line.replace(LIST_MARKER, '').trim();
    if (content === '' || content.startsWith('#') || content.startsWith(BACKTICK_FENCE)) {
      currentPassage = undefined;
    } else if (currentPassage !== undefined && !LIST_MARKER.test(line) && !content.startsWith('|')) {
      currentPassage.content += ` ${content}`;
    } else {
      passages.push({ line: index + 1, content });
      currentPassage = passages.at(-1);
    }
  }
  return passages;
}
