/**
 * Inserts and removes values in JSON and JSONC files. New values are inserted before existing items, so the rest of the
 * file is untouched. In an existing file, a value and any missing parents are written on one line; a new file is
 * pretty-printed. This layout lets `remove` restore the original text exactly.
 */

import { isDeepStrictEqual } from 'node:util';
import { getNodeValue, parseTree, printParseErrorCode, type Node, type ParseError } from 'jsonc-parser';
import { formatInlineJson } from '../../base/inline-json';
import { type AgentConfigFile, HOOK_PATTERN } from './agent-configs';
import {
  type ConfigValue,
  type ConfigEdit,
  ANY_ELEMENT,
  detectEol,
  isOurValue,
  createManualEditError,
  type JsonPathStep,
} from './config-edit';

function nestValue([step, ...remainingSteps]: readonly JsonPathStep[], value: unknown): unknown {
  if (step === undefined) return value;
  return step === ANY_ELEMENT ? [nestValue(remainingSteps, value)] : { [step]: nestValue(remainingSteps, value) };
}

/** Merges objects recursively, and concatenates arrays. */
function mergeValues(baseValue: unknown, addition: unknown): unknown {
  if (Array.isArray(baseValue) && Array.isArray(addition)) return [baseValue, addition].flat();
  if (baseValue === undefined) return addition;
  const fields = Object.entries(addition as object).map(([key, fieldValue]) => [
    key,
    mergeValues(Reflect.get(baseValue as object, key), fieldValue),
  ]);
  return { ...baseValue, ...(Object.fromEntries(fields) as object) };
}

/** Renders the content of a new file. */
export function renderJsonConfig({ requiredFields = {}, values }: AgentConfigFile): string {
  const mergedConfig = values.map(({ path, value }) => nestValue(path, value)).reduce(mergeValues, requiredFields);
  // Put a list of one string on one line, as in `"args": ["mcp"]`.
  return `${JSON.stringify(mergedConfig, null, 2).replaceAll(/\[\s+("[^"]*")\s+\]/g, '[$1]')}\n`;
}

/**
 * Skips whitespace and comments.
 * @param offset an offset outside any string or comment
 */
function skipTrivia(text: string, offset: number): number {
  const triviaPattern = /(?:\s|\/\/[^\r\n]*|\/\*[\s\S]*?\*\/)*/y;
  triviaPattern.lastIndex = offset;
  return triviaPattern.test(text) ? triviaPattern.lastIndex : offset;
}

function formatPosition(text: string, offset: number): string {
  const lines = text.slice(0, offset).split('\n');
  return `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}

function parseJsonTree(text: string): Node | undefined {
  const errors: ParseError[] = [];
  const root = parseTree(text, errors, { allowTrailingComma: true });
  const [firstError] = errors;
  // Treat an empty or comment-only file as an empty object.
  if (root === undefined && skipTrivia(text, 0) === text.length) return undefined;
  if (firstError === undefined) return root;
  throw createManualEditError(
    `it is not valid JSON: ${printParseErrorCode(firstError.error)} at ${formatPosition(text, firstError.offset)}`,
  );
}

function findStrictJsonProblem(text: string): string | undefined {
  const errors: ParseError[] = [];
  parseJsonTree(text);
  if (text.trim() !== '') parseTree(text, errors, { disallowComments: true });
  const [firstError] = errors;
  const problem = 'a comment or trailing comma makes the agent ignore the whole file';
  return firstError && `${problem} (${formatPosition(text, firstError.offset)})`;
}

interface ChildNode {
  /** The array element, or the whole property including its key. */
  readonly item: Node;
  readonly value: Node;
}

/**
 * Returns the children that match a path segment. Duplicate keys are returned in reverse order, because the last
 * occurrence of a key takes precedence.
 */
function findChildren(container: Node, step: JsonPathStep): readonly ChildNode[] {
  const children = container.children ?? [];
  if (step === ANY_ELEMENT) return isArrayNode(container) ? children.map((item) => ({ item, value: item })) : [];
  if (container.type !== 'object') return [];

  const properties: ChildNode[] = [];
  for (const item of children) {
    const [name, value] = item.children ?? [];
    if (name?.value === step && value !== undefined) properties.push({ item, value });
  }
  return properties.reverse();
}

const matchesOurValue = (existingValue: unknown, { value, isExact = false }: ConfigValue): boolean =>
  isExact ? isDeepStrictEqual({ ...(existingValue as object) }, value) : isOurValue(existingValue, value);

/** Returns the nodes on the path to our value, outermost first, or `undefined` if the value is absent. */
function findNodePath(
  node: Node,
  [step, ...remainingSteps]: readonly JsonPathStep[],
  ourValue: ConfigValue,
): readonly ChildNode[] | undefined {
  if (step === undefined) return matchesOurValue(getNodeValue(node), ourValue) ? [] : undefined;
  for (const child of findChildren(node, step)) {
    const nodePath = findNodePath(child.value, remainingSteps, ourValue);
    if (nodePath !== undefined) return [child, ...nodePath];
  }
  return undefined;
}

const isArrayNode = ({ type }: Node): boolean => type === 'array';

const spliceText = (text: string, start: number, end: number, insertion = ''): string =>
  text.slice(0, start) + insertion + text.slice(end);

/** Returns the indentation of the line that contains `offset`. */
function getIndentation(text: string, offset: number): string {
  const start = text.lastIndexOf('\n', offset - 1) + 1;
  return /^[ \t]*/.exec(text.slice(start, offset))?.[0] ?? '';
}

/** Returns the offset where an opening bracket's line ends, provided that nothing but a comment follows the bracket. */
function findBracketLineEnd(text: string, bracketEnd: number): number | undefined {
  const lineRemainderPattern = /[ \t]*(?:\/\/[^\r\n]*|\/\*[^*\r\n]*\*\/[ \t]*)?(?=\r?\n)/y;
  lineRemainderPattern.lastIndex = bracketEnd;
  return lineRemainderPattern.test(text) ? lineRemainderPattern.lastIndex : undefined;
}

/** Inserts an item at the start of an object or array. It gets its own line if the opening bracket ends a line. */
function insertFirst(text: string, container: Node, item: string): string {
  const bracketEnd = container.offset + 1;
  const [firstChild] = container.children ?? [];
  const lineEnd = findBracketLineEnd(text, bracketEnd);
  if (lineEnd !== undefined) {
    const indentUnit = /^[ \t]+/m.exec(text)?.[0] ?? '  ';
    const indentation =
      firstChild === undefined
        ? getIndentation(text, bracketEnd) + indentUnit
        : getIndentation(text, firstChild.offset);
    const comma = firstChild === undefined ? '' : ',';
    return spliceText(text, lineEnd, lineEnd, `${detectEol(text)}${indentation}${item}${comma}`);
  }

  if (firstChild !== undefined) return spliceText(text, firstChild.offset, firstChild.offset, `${item}, `);
  return spliceText(text, bracketEnd, bracketEnd, isArrayNode(container) ? ` ${item}` : item);
}

/** Removes an item and its comma. Also removes the line if nothing else is left on it. */
function removeItem(text: string, container: Node, item: Node): string {
  const siblings = container.children ?? [];
  const previousSibling = siblings[siblings.indexOf(item) - 1];
  const end = item.offset + item.length;
  const nextTokenOffset = skipTrivia(text, end);
  const hasTrailingComma = text[nextTokenOffset] === ',';
  const removalEnd = hasTrailingComma ? nextTokenOffset + 1 : end;

  // Preserve any user comment between an item and its comma.
  const hasNoComment = !hasTrailingComma || nextTokenOffset === end;
  const lineStart = item.offset - getIndentation(text, item.offset).length;
  const isAloneOnLine =
    hasNoComment && text[lineStart - 1] === '\n' && /^\r?\n/.test(text.slice(removalEnd, removalEnd + 2));
  // If other items share the line, also remove one space: after the comma if there is one, otherwise before the item.
  const removesLeadingSpace =
    !isAloneOnLine &&
    !hasTrailingComma &&
    text[item.offset - 1] === ' ' &&
    (previousSibling !== undefined || isArrayNode(container));
  let start = item.offset;
  if (isAloneOnLine) start = lineStart - (text[lineStart - 2] === '\r' ? 2 : 1);
  else if (removesLeadingSpace) start -= 1;

  // Remove the comma after the item. A last item has none, so remove the comma before it instead.
  if (hasTrailingComma) {
    const spaceLength = !isAloneOnLine && text[removalEnd] === ' ' ? 1 : 0;
    return text.slice(0, start) + text.slice(end, nextTokenOffset) + text.slice(removalEnd + spaceLength);
  }
  if (previousSibling === undefined) return spliceText(text, start, end);
  const commaOffset = skipTrivia(text, previousSibling.offset + previousSibling.length);
  return text.slice(0, commaOffset) + text.slice(commaOffset + 1, start) + text.slice(end);
}

/**
 * Returns the index of the outermost node that contains only our value, or `'root'` if the whole document does. A hook
 * group with no hooks is considered empty, even if it has other properties.
 */
function findOutermostEmptiedNode(
  root: Node,
  nodePath: readonly ChildNode[],
  path: readonly JsonPathStep[],
): number | 'root' {
  let depth = nodePath.length - 1;
  while (depth > 0) {
    const container = nodePath[depth - 1]?.value;
    if (container?.children?.length !== 1 && path[depth - 1] !== ANY_ELEMENT) break;
    depth--;
  }
  return depth === 0 && root.children?.length === 1 ? 'root' : depth;
}

/**
 * Inserts one of our values, unless it is already there. It follows the value's path as far as the file has it, and
 * adds the rest of the path along with the value.
 * @throws HubError `bad_data` if the text isn't valid JSON, or something else is in the way
 */
function insertValue(text: string, ourValue: ConfigValue): string {
  const { path, value } = ourValue;
  const root = parseJsonTree(text);
  if (root === undefined) {
    const eol = detectEol(text);
    const documentText = formatInlineJson(nestValue(path, value));
    if (text === '') return documentText;
    if (text.endsWith('\n')) return text + documentText + eol;
    return text + eol + documentText;
  }
  if (findNodePath(root, path, ourValue) !== undefined) return text;

  let container = root;
  for (const [depth, step] of path.entries()) {
    const expectedType = step === ANY_ELEMENT ? 'array' : 'object';
    if (container.type !== expectedType) {
      const parentPath = path.slice(0, depth).map(String).join('.');
      const parentName = parentPath === '' ? 'the top-level value' : `"${parentPath}"`;
      throw createManualEditError(`${parentName} is not an ${expectedType}`);
    }

    const [existingChild] = step === ANY_ELEMENT ? [] : findChildren(container, step);
    if (existingChild === undefined) {
      const innerJson = formatInlineJson(nestValue(path.slice(depth + 1), value));
      return insertFirst(text, container, step === ANY_ELEMENT ? innerJson : `${JSON.stringify(step)}: ${innerJson}`);
    }
    container = existingChild.value;
  }
  throw createManualEditError(
    `"${path.map(String).join('.')}" already exists with a different command. Rename or remove it`,
  );
}

/**
 * Removes one of our values.
 * @returns `undefined` if the text contained nothing else
 */
function removeValue(text: string, ourValue: ConfigValue): string | undefined {
  const root = parseJsonTree(text);
  const nodePath = root && findNodePath(root, ourValue.path, ourValue);
  if (root === undefined || nodePath === undefined) return text;

  const containers = [root, ...nodePath.map((child) => child.value)];
  const removeAtDepth = (depth: number): string => {
    const container = containers[depth];
    const child = nodePath[depth];
    return container === undefined || child === undefined ? text : removeItem(text, container, child.item);
  };

  // If inserting our value into a candidate gives exactly this text, that candidate is the original.
  const textBefore = text.slice(0, root.offset);
  const textAfter = text.slice(root.offset + root.length);
  const possibleOriginals = [
    textBefore,
    textBefore.replace(/\r?\n$/, ''),
    ...nodePath.map((_, depth) => removeAtDepth(depth)),
  ];
  // Don't consider removing only the string if it is alone in a list that spans several lines. That would leave an
  // empty list on several lines, which nobody writes.
  const arrayNode = containers.at(-2);
  const isWrapped =
    arrayNode?.children?.length === 1 &&
    text.slice(arrayNode.offset, arrayNode.offset + arrayNode.length).includes('\n');
  if (typeof ourValue.value === 'string' && isWrapped) possibleOriginals.pop();
  const originalText = possibleOriginals.find((candidateText) => insertValue(candidateText, ourValue) === text);
  if (originalText !== undefined) return originalText;

  // The file was edited after installation. Remove our value and any parents that become empty.
  const depth = findOutermostEmptiedNode(root, nodePath, ourValue.path);
  if (depth !== 'root') return removeAtDepth(depth);
  const hasCommentsAround = (textBefore + textAfter).trim() !== '';
  return hasCommentsAround ? removeAtDepth(0) : undefined;
}

/**
 * Removes all our values.
 * @returns `undefined` if the file contained only those values and the required fields
 */
function removeAllValues(oldText: string, config: AgentConfigFile): string | undefined {
  if (oldText.replaceAll('\r\n', '\n') === renderJsonConfig(config)) return undefined;

  let text = oldText;
  for (const value of config.values.toReversed()) {
    const remainingText = removeValue(text, value);
    if (remainingText === undefined) return undefined;
    text = remainingText;
  }
  if (text === oldText || config.requiredFields === undefined) return text;

  const root = parseJsonTree(text);
  const hasOnlyRequiredFields =
    root !== undefined && isDeepStrictEqual({ ...(getNodeValue(root) as object) }, config.requiredFields);
  return hasOnlyRequiredFields ? undefined : text;
}

export function createJsonEdit(config: AgentConfigFile): ConfigEdit {
  // If only a timeout has changed since an earlier version, replace the hook unless the user has edited it.
  const legacyConfigValues = config.values.flatMap(({ path, value, legacyValues = [] }) =>
    legacyValues.map((legacyValue) => ({ path, value: legacyValue, isExact: isOurValue(legacyValue, value) })),
  );
  const removeLegacyValues = (text: string | undefined): string | undefined =>
    text === undefined || legacyConfigValues.length === 0
      ? text
      : removeAllValues(text, { ...config, values: legacyConfigValues });
  const remove = (oldText: string): string | undefined => {
    const text = removeLegacyValues(oldText);
    return text === undefined ? undefined : removeAllValues(text, config);
  };

  return {
    insert(oldText) {
      const problem = config.format === 'strict' ? findStrictJsonProblem(oldText ?? '') : undefined;
      if (problem !== undefined) throw createManualEditError(problem);
      const text = removeLegacyValues(oldText);
      return text === undefined ? renderJsonConfig(config) : config.values.reduce(insertValue, text);
    },
    remove,
    getWarning(text) {
      if (HOOK_PATTERN.test(remove(text) ?? '')) return 'a hook with a customized command was left unchanged';
      return config.format === 'plain' && HOOK_PATTERN.test(text) ? findStrictJsonProblem(text) : undefined;
    },
  };
}
