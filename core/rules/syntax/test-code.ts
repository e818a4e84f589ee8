/** Recognizes test code by the usual conventions of each language. docs/reference/rule-reference.md lists them. */

import { findCommentsAndStrings, type TextSpan } from './lexer';

const TEST_FOLDER =
  /^(?:tests?|__tests__|__mocks__|__fixtures__|spec|e2e|testdata|test[_-]?(?:utils?|helpers?|fixtures)|(?:unit|integration|e2e)[_-]?tests?)$/i;
/** Folders such as .NET's `Shop.Tests`, Swift's `ShopUITests` and Gradle's `androidTest`. */
const TEST_PROJECT = /(?:[a-z.]|UI)Tests?$/;
const TEST_FILE_PATTERNS = [
  /[._](?:test|spec|unittest)\.\w+$/,
  /\.(?:cy|e2e|e2e-spec|test-d)\.[cm]?[jt]sx?$/,
  /^(?:test_.*|conftest|tests)\.py$/,
  /\.bats$/,
  /(?:^|_)tests\.rs$/,
  /(?:\wTests?|[a-z\d](?:Spec|IT))\.(?:java|kt|scala|groovy|cs|swift|php)$/,
];

/** @param path relative to the project, with forward slashes */
export function isTestPath(path: string): boolean {
  const folders = path.split('/');
  const name = folders.pop() ?? '';
  return (
    folders.some((folder) => TEST_FOLDER.test(folder) || TEST_PROJECT.test(folder)) ||
    TEST_FILE_PATTERNS.some((pattern) => pattern.test(name))
  );
}

/** Replaces comments and strings with spaces, so that their brackets and attributes are ignored. */
function maskLiterals(path: string, text: string): string {
  let offset = 0;
  const parts = (findCommentsAndStrings(path, text) ?? []).map(({ start, end }) => {
    const code = text.slice(offset, start);
    offset = end;
    return code + ' '.repeat(end - start);
  });
  return parts.join('') + text.slice(offset);
}

/**
 * Matches the start of a Rust item or statement, such as `pub fn`. Unlike a field or a match arm, it doesn't end at a
 * comma.
 */
const ITEM_START =
  /^\s*(?:#\[[^\]]*\]\s*)*(?:pub(?:\([^)]*\))? )?(?:async|const|enum|extern|fn|impl|let|mod|static|struct|trait|type|unsafe|use)\b/;
/** What can follow a closing brace inside a statement or a match arm. */
const CONTINUATION = /^\s*(?:else\b|=|\.\w)/;

/**
 * Returns the end of the Rust item, field or statement that starts at `start`.
 * @param startDepth 1 to find the end of the enclosing block instead
 */
function findItemEnd(code: string, start: number, startDepth: number): number | undefined {
  const peek = (offset: number): string => code.slice(offset, offset + 1000);
  const isItem = ITEM_START.test(peek(start));
  // In `cfg_if!`, the `else` after a block is the code for other builds.
  const isBlock = startDepth === 1 || peek(start).trimStart().startsWith('{');
  const punctuationPattern = /[()[\]{};,]/g;
  punctuationPattern.lastIndex = start;
  let depth = startDepth;
  for (let match = punctuationPattern.exec(code); match !== null; match = punctuationPattern.exec(code)) {
    const [character] = match;
    if ('([{'.includes(character)) depth++;
    else if (')]}'.includes(character)) depth--;
    if (depth > 0) continue;
    const end = punctuationPattern.lastIndex;
    if (depth < 0 || character === ';' || (character === ',' && !isItem)) return end;
    if (character === '}' && (isBlock || !CONTINUATION.test(peek(end)))) return end;
  }
  return undefined;
}

const TEST_ATTRIBUTE = /^(?:\w*::)*(?:test|bench|rstest|test_case|wasm_bindgen_test)(?:\(|$)/;

/** Whether an attribute marks a test, or has a condition that can be true only in a test or doctest build. */
function isTestAttribute(attribute: string): boolean {
  if (TEST_ATTRIBUTE.test(attribute)) return true;
  if (!attribute.startsWith('cfg(')) return false;
  // Each open call, with whether each of its arguments requires a test build.
  const calls = [{ name: '', args: [] as boolean[] }];
  for (const [token] of attribute.matchAll(/\w+\(?|\)/g)) {
    if (token.endsWith('(')) calls.push({ name: token.slice(0, -1), args: [] });
    else if (token !== ')') calls.at(-1)?.args.push(token === 'test' || token === 'doctest');
    else {
      const { name, args = [] } = calls.pop() ?? {};
      const hasOtherAlternative = name === 'any' && args.some((isTestOnly) => !isTestOnly);
      const requiresTestBuild = name !== 'not' && args.some((isTestOnly) => isTestOnly) && !hasOtherAlternative;
      calls.at(-1)?.args.push(requiresTestBuild);
    }
  }
  return calls[0]?.args[0] === true;
}

/** Returns the modules and other items in a Rust file that are compiled only for tests. */
export function findTestModules(path: string, text: string): readonly TextSpan[] {
  if (!/\.rs$/i.test(path) || !text.includes('test')) return [];
  const code = maskLiterals(path, text);
  const attributePattern = /#(!?)\[([^#[\]]*)\]/g;
  const spans: TextSpan[] = [];
  const firstBlockStart = code.indexOf('{');
  for (let match = attributePattern.exec(code); match !== null; match = attributePattern.exec(code)) {
    const [, innerMark, attribute = ''] = match;
    if (!isTestAttribute(attribute.replaceAll(/\s/g, ''))) continue;
    const isInnerAttribute = innerMark === '!';
    if (isInnerAttribute && (firstBlockStart === -1 || match.index < firstBlockStart))
      return [{ start: 0, end: text.length }];
    const end = findItemEnd(code, attributePattern.lastIndex, isInnerAttribute ? 1 : 0);
    if (end === undefined) break;
    spans.push({ start: match.index, end });
    attributePattern.lastIndex = end;
  }
  return spans;
}
