/**
 * How every surface names an entry: by its ADR label, its number or its title. Messages avoid a version's ID, because
 * that may be a hash that the user has never seen.
 */

import type { HubError } from '../../base/errors';
import { type EntryKind, getKindInfo } from './entry-kind';
import { toPlainTitle } from './untrusted-text';

export interface NameFields {
  /** What an ADR's team calls it, such as `ADR-41`. */
  readonly label?: string | undefined;
  /** The sequence number of the entry's first version. */
  readonly number?: number | undefined;
}

/**
 * Returns `ADR-41` or `#12`.
 * @param fallback names an entry that has neither, because it isn't shared
 */
export function formatEntryName({ label, number }: NameFields, fallback = ''): string {
  if (label !== undefined) return label;
  return number === undefined ? fallback : `#${number}`;
}

/** Names an entry in a heading, as `ADR-41`, `Decision #12` or `Decision`. */
export function formatKindAndName(kind: EntryKind, fields: NameFields): string {
  return fields.label ?? `${getKindInfo(kind).name} ${formatEntryName(fields)}`.trimEnd();
}

export const quoteTitle = (title: string): string => `"${toPlainTitle(title)}"`;

/** Whether an entry was rejected for a secret or a retraction. Its title may be the secret, so no message prints it. */
export const mustOmitTitle = ({ code, message }: HubError): boolean =>
  code === 'secret_found' || message.includes('retracted');
