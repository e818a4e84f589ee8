/** Adds and removes items in `.context/rules.yml` while preserving comments and all other items. */

import { type Document, isMap, isNode, isScalar, isSeq, parseDocument, visit, YAMLSeq } from 'yaml';
import { expandIndentTabs, normalizeNewlines } from '../../base/decode';
import { HubError } from '../../base/errors';
import { parseRulesConfig } from './config';
import { RULES_CONFIG_FILE } from './model';

type ConfigItem = Readonly<Record<string, string | readonly string[] | undefined>>;

export interface ConfigListEdit {
  readonly list: 'sources' | 'exceptions';
  /** The indexes of the items to remove from the parsed list. */
  readonly remove: readonly number[];
  /**
   * The item to add. The new item inherits the position and comments of the first removed item. If no item is removed,
   * the new item is appended to the list.
   */
  readonly add?: ConfigItem | undefined;
}

function createItem(document: Document, item: ConfigItem) {
  const fields = Object.entries(item).filter(([, value]) => value !== undefined && value.length > 0);
  const node = document.createNode(Object.fromEntries(fields));
  visit(node, {
    Seq: (_key, list) => {
      list.flow = true;
    },
  });
  return node;
}

/** Returns the list under a key, matching the key case-insensitively. A single value becomes a list with one item. */
function ensureList(document: Document, key: string): YAMLSeq {
  if (!isMap(document.contents)) {
    const emptyContents = document.contents;
    const comments = [document.commentBefore, emptyContents?.commentBefore, emptyContents?.comment].filter(Boolean);
    document.commentBefore = comments.length === 0 ? null : comments.join('\n');
    document.contents = document.createNode({});
  }
  const pairs = isMap(document.contents) ? document.contents.items : [];
  const pair = pairs.find((candidate) => String(candidate.key).toLowerCase() === key);
  if (isSeq(pair?.value)) return pair.value;
  const list = new YAMLSeq();
  const value = pair?.value;
  if (isScalar(value) && value.value === '') {
    list.commentBefore = [value.commentBefore, value.comment].filter(Boolean).join('\n') || null;
  } else if (isNode(value)) list.items.push(value);
  if (pair === undefined) document.set(key, list);
  else pair.value = list;
  return list;
}

/** Joins all comments in and around a node, or returns null if it has none. */
function collectComments(item: unknown): string | null {
  const comments: string[] = [];
  if (!isNode(item)) return null;
  visit(item, { Node: (_key, node) => void comments.push(node.commentBefore ?? '', node.comment ?? '') });
  return comments.filter((comment) => comment !== '').join('\n') || null;
}

/** Removes an empty list and its key, unless the list has comments or is the only setting in the file. */
function removeEmptyList({ contents }: Document, list: YAMLSeq): void {
  if (list.items.length > 0 || !isMap(contents) || contents.items.length === 1) return;
  contents.items = contents.items.filter(
    ({ key, value }) => value !== list || (collectComments(key) ?? collectComments(value)) !== null,
  );
}

/**
 * Applies an edit to the configuration.
 * @param text the current text, which must parse without problems. Empty for a new file.
 * @throws HubError `bad_data` if the result wouldn't parse
 */
export function editRulesConfig(
  text: string,
  { list: listKey, remove: removedIndexes, add: newItem }: ConfigListEdit,
): string {
  const yamlText = expandIndentTabs(normalizeNewlines(text));
  const document: Document = parseDocument(yamlText, { schema: 'failsafe', uniqueKeys: false });
  // An unquoted glob such as `**/*.sql` parses as an alias.
  visit(document, {
    Alias: (_key, { source: name, comment = null, commentBefore = null }) =>
      Object.assign(document.createNode(`*${name}`), { comment, commentBefore }),
  });
  const list = ensureList(document, listKey);
  // Skip empty items, as the parser does.
  const items = list.items.filter((item) => isNode(item) && !(isScalar(item) && item.value === ''));
  const removedItems = removedIndexes.map((index) => items[index]);
  if (newItem !== undefined) {
    const node = createItem(document, newItem);
    node.commentBefore = collectComments(removedItems[0]);
    list.items.splice(removedItems.length === 0 ? list.items.length : list.items.indexOf(removedItems[0]), 0, node);
    list.flow = false;
  }
  list.items = list.items.filter((item) => !removedItems.includes(item));
  removeEmptyList(document, list);

  const editedText = document.toString({ lineWidth: 0, flowCollectionPadding: false, singleQuote: true });
  const [problem] = parseRulesConfig(editedText).problems;
  if (problem !== undefined) throw new HubError('bad_data', `${problem.message} ${RULES_CONFIG_FILE} wasn't changed.`);
  return text.includes('\r\n') ? editedText.replaceAll('\n', '\r\n') : editedText;
}
