/** Read permissions for users and clients. */

import { ENTRY_TYPES, type EntryType } from '../entry/entry';

/** Limits on the entries that a client may read or is requesting. An absent field means no limit. */
export interface ReadLimits {
  readonly types?: readonly EntryType[] | undefined;
  /** The other projects that the client may read. A client can always read its own project. */
  readonly origins?: readonly string[] | undefined;
}

/** Read limits in a form that is fast to match against entries. An absent field means no limit. */
export interface ReadFilter {
  readonly types?: ReadonlySet<string> | undefined;
  readonly origins?: ReadonlySet<string> | undefined;
}

export const NO_ACCESS: ReadFilter = { types: new Set() };

/** Whether a filter permits reading an entry. All routes share this check. */
export function canRead(
  { types, origins }: ReadFilter,
  entry: { readonly type: string; readonly origin: string },
): boolean {
  return (types === undefined || types.has(entry.type)) && (origins === undefined || origins.has(entry.origin));
}

/**
 * Builds the read filter for a client.
 * @param project the client's own project, which is exempt from origin limits but not from type limits
 */
export function toReadFilter({ pending, types, origins }: ClientAccess = {}, project?: string): ReadFilter {
  if (pending === true) return NO_ACCESS;
  const hasEveryType = types === undefined || ENTRY_TYPES.every((type) => types.includes(type));
  const ownOrigins = project === undefined ? [] : [project];
  return {
    types: hasEveryType ? undefined : new Set(types),
    origins: origins === undefined ? undefined : new Set([...origins, ...ownOrigins]),
  };
}

export interface ClientAccess extends ReadLimits {
  /** Set until the operator approves the client. A pending client can publish but not read. */
  readonly pending?: true | undefined;
}

/** The entries that a project subscribes to. */
export interface Subscription extends ReadLimits {
  /** Skips entries that were already older than this many days when the subscription began. */
  readonly days?: number | undefined;
}

/**
 * Normalizes access settings so that equivalent settings compare equal.
 * @returns `undefined` if there are no limits
 */
export function normalizeAccess({ pending, types, origins }: ClientAccess): ClientAccess | undefined {
  const access = {
    ...(pending !== undefined && { pending }),
    ...(types !== undefined && { types: ENTRY_TYPES.filter((type) => types.includes(type)) }),
    ...(origins !== undefined && { origins: [...new Set(origins)].sort() }),
  };
  return Object.keys(access).length === 0 ? undefined : access;
}

/** Whether `outerLimits` permits everything that `innerLimits` permits. */
export function isWithin(innerLimits: ReadLimits, outerLimits: ReadLimits): boolean {
  const isSubset = (
    requestedValues: readonly string[] | undefined,
    grantedValues: readonly string[] | undefined,
  ): boolean =>
    grantedValues === undefined || (requestedValues?.every((value) => grantedValues.includes(value)) ?? false);
  return isSubset(innerLimits.types, outerLimits.types) && isSubset(innerLimits.origins, outerLimits.origins);
}

function intersectLists<T>(lists: readonly (readonly T[] | undefined)[]): readonly T[] | undefined {
  const [firstList, ...otherLists] = lists.filter((list) => list !== undefined);
  const intersection = firstList?.filter((value) => otherLists.every((list) => list.includes(value)));
  // An empty intersection can't be represented, so fall back to the first list.
  return intersection?.length === 0 ? firstList : intersection;
}

/**
 * Combines several sets of limits into what all of them allow. If they have no type or no project in common, the first
 * list of those applies.
 */
export function intersectLimits(limitSets: readonly ReadLimits[]): ClientAccess | undefined {
  return normalizeAccess({
    types: intersectLists(limitSets.map(({ types }) => types)),
    origins: intersectLists(limitSets.map(({ origins }) => origins)),
  });
}

/** Returns a key that is the same for equivalent access settings, or '' if there are no limits. */
export function accessKey(access: ClientAccess | undefined): string {
  const normalizedAccess = normalizeAccess(access ?? {});
  return normalizedAccess === undefined ? '' : JSON.stringify(normalizedAccess);
}

/** Formats limits as `types: decision, task; origins: alpha`, or '' if there are none. */
export function formatReadLimits({ types, origins }: ClientAccess): string {
  const parts: string[] = [];
  if (types !== undefined) parts.push(`types: ${types.join(', ')}`);
  if (origins !== undefined) parts.push(`origins: ${origins.join(', ')}`);
  return parts.join('; ');
}

/**
 * Explains that a client is awaiting approval.
 * @param clientId the public part of the client's token
 */
export function formatPendingApproval(clientId: string): string {
  return `This client is awaiting operator approval and can publish but not read (to approve it, run this on the hub's machine: ctx hub client approve ${clientId}).`;
}
