/**
 * What an entry is to the people who read it. A rule is sent and stored as a convention. Readers classify an entry
 * once, when they load it, and then use its `kind`.
 */

import { ENTRY_TYPES, type EntryType, getTypeInfo } from './entry-types';
import { isRuleVersion } from './rule-id';

export type EntryKind = EntryType | 'rule';
export const ENTRY_KINDS: readonly EntryKind[] = [...ENTRY_TYPES, 'rule'];

export const isEntryKind = (value: string): value is EntryKind => (ENTRY_KINDS as readonly string[]).includes(value);

export const getEntryKind = (entry: Parameters<typeof isRuleVersion>[0]): EntryKind =>
  isRuleVersion(entry) ? 'rule' : entry.type;

/** Returns the type under which entries of a kind are stored and sent. */
export const toEntryType = (kind: EntryKind): EntryType => (kind === 'rule' ? 'convention' : kind);

interface EntryKindInfo {
  readonly name: string;
  readonly plural: string;
  /** A VS Code product icon ID. */
  readonly icon: string;
}

const RULE_INFO: EntryKindInfo = { name: 'Rule', plural: 'Rules', icon: 'shield' };

export const getKindInfo = (kind: EntryKind): EntryKindInfo => (kind === 'rule' ? RULE_INFO : getTypeInfo(kind));

/** The start of the block of settings that ends a shared rule (docs/reference/protocol/entries.md#shared-rules). */
export const RULE_SETTINGS_START = '\n\n```yaml\nrule: ';

/** Returns the text to take a preview from. A rule's settings are for programs, so they make a poor preview. */
export function getPreviewText(kind: EntryKind, content: string): string {
  const start = kind === 'rule' ? content.lastIndexOf(RULE_SETTINGS_START) : -1;
  return start === -1 ? content : content.slice(0, start);
}
