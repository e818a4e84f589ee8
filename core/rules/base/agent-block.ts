/**
 * The block that ctx manages in an agent's instruction file. The block contains general instructions followed by the
 * rule index.
 */

import { HubError } from '../../base/errors';
import { DEFAULT_MARKER_SIZE, findConflicts } from '../../model/context-files/conflict-markers';

export const AGENT_BLOCK_BEGIN = '<!-- ctx:agent begin -->';
export const AGENT_BLOCK_END = '<!-- ctx:agent end -->';
/** The index runs from this line to the end of the block. */
export const RULE_INDEX_MARKER = '<!-- ctx:rules -->';
export const MAIN_INSTRUCTION_FILE = 'AGENTS.md';
export const ROOT_INSTRUCTION_FILES: readonly string[] = [MAIN_INSTRUCTION_FILE, 'CLAUDE.md', 'GEMINI.md'];

const INSTRUCTION_FILE =
  /(?:^|\/)(?:(?:AGENTS?|CLAUDE|GEMINI|copilot-instructions|steering\/ctx)\.md|\.(?:cursor|windsurf|cline)?rules)$/i;

/** The files that get the block if another tool generates the instruction files. */
const GENERATOR_SOURCE =
  /(?:^|\/)(?:(?:\.ruler|\.rulesync\/rules|\.apm\/instructions)\/.*|\.context\/agent-instructions)\.md$/;

/** Whether ctx may write its block to the file. */
export const isInstructionFile = (path: string): boolean => INSTRUCTION_FILE.test(path) || GENERATOR_SOURCE.test(path);

export interface AgentBlock {
  /** Offsets of the block, including its markers. */
  readonly start: number;
  readonly end: number;
  readonly instructions: readonly string[];
  /** The lines of the index, starting with {@link RULE_INDEX_MARKER}. Empty if there is no index. */
  readonly index: readonly string[];
}

/** Returns the length of the marker in a line such as `<<<<<<< HEAD`, or 0. */
const measureMarker = (line: string): number => /^([<=>|])\1*(?= |$)/.exec(line)?.[0].length ?? 0;

/** Creates a test for conflict markers. A short one counts only if a conflict uses its length, because `> ` is a quote. */
function createMarkerTest(text: string): (line: string) => boolean {
  const sizes = findConflicts(text).map(({ markerSize }) => markerSize);
  return (line) => measureMarker(line) >= DEFAULT_MARKER_SIZE || sizes.includes(measureMarker(line));
}

/**
 * Finds the ctx block in an instruction file.
 * @returns undefined if the text has no block
 * @throws HubError `bad_data` if the text between the markers might not have been written by ctx
 */
export function findAgentBlock(text: string): AgentBlock | undefined {
  const start = text.indexOf(AGENT_BLOCK_BEGIN);
  const end = text.indexOf(AGENT_BLOCK_END);
  if (start === -1 && end === -1) return undefined;
  const areMarkersUnique = start === text.lastIndexOf(AGENT_BLOCK_BEGIN) && end === text.lastIndexOf(AGENT_BLOCK_END);
  if (start === -1 || start > end || !areMarkersUnique) {
    const expectedMarkers = `one "${AGENT_BLOCK_BEGIN}" followed by one "${AGENT_BLOCK_END}", or neither`;
    throw new HubError('bad_data', `the ctx block is malformed. Edit the file so that it has ${expectedMarkers}`);
  }
  const lines = text.slice(start + AGENT_BLOCK_BEGIN.length, end).split(/\r?\n/);
  if (lines[0] === '') lines.shift();
  if (lines.at(-1) === '') lines.pop();
  const indexStart = lines.includes(RULE_INDEX_MARKER) ? lines.indexOf(RULE_INDEX_MARKER) : lines.length;
  // Drop conflict markers, because a merge conflict in the index can start above the index marker.
  const isMarker = createMarkerTest(text);
  const instructions = lines.slice(0, indexStart).filter((line) => !isMarker(line));
  while (instructions.at(-1) === '') instructions.pop();
  return { start, end: end + AGENT_BLOCK_END.length, instructions, index: lines.slice(indexStart) };
}

/** Returns the block's lines, including its markers. */
export function formatAgentBlock(instructions: readonly string[], indexLines: readonly string[]): string[] {
  const blankLines = instructions.length > 0 && indexLines.length > 0 ? [''] : [];
  return [AGENT_BLOCK_BEGIN, ...instructions, ...blankLines, ...indexLines, AGENT_BLOCK_END];
}
