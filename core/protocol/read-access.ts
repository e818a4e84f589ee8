/** What people and clients may read on a hub. */
import { ENTRY_TYPES, type EntryType } from '../entry/entry';

/** Which entries a client gets, or asks for. An absent member means no limit. */
export interface ReadLimits {
  readonly types?: readonly EntryType[] | undefined;
  /** Other projects whose entries the client gets; it always gets the entries of its own project. */
  readonly origins?: readonly string[] | undefined;
}

/** What somebody may read or asks for, ready to be compared with entries. An absent member means no limit. */
export interface ReadFilter {
  readonly types?: ReadonlySet<string> | undefined;
  readonly origins?: ReadonlySet<string> | undefined;
}

export const NO_ACCESS: ReadFilter = { types: new Set() };

/** The only place that decides who may read which entry, by whatever route. */
export function canRead(
  { types, origins }: ReadFilter,
  entry: { readonly type: string; readonly origin: string },
): boolean {
  return types?.has(entry.type) !== false && origins?.has(entry.origin) !== false;
}

/**
 * What a client may read.
 * @param project its own project, whose entries it gets in any case, if their type is granted
 */
export function toReadFilter({ pending, types, origins }: ClientAccess = {}, project?: string): ReadFilter {
  if (pending === true) return NO_ACCESS;
  const isEveryType = types === undefined || ENTRY_TYPES.every((type) => types.includes(type));
  const own = project === undefined ? [] : [project];
  return {
    types: isEveryType ? undefined : new Set(types),
    origins: origins === undefined ? undefined : new Set([...origins, ...own]),
  };
}

export interface ClientAccess extends ReadLimits {
  /** The operator has not approved the client yet: it can publish, but not read. */
  readonly pending?: true | undefined;
}

/** What a project wants to receive. */
export interface Subscription extends ReadLimits {
  /** Skips entries that were already older than this many days when the subscription began. */
  readonly days?: number | undefined;
}

/** Puts access into one normal form. @returns undefined when there are no limits */
export function normalizeAccess({ pending, types, origins }: ClientAccess): ClientAccess | undefined {
  const access = {
    ...(pending === undefined ? {} : { pending }),
    ...(types === undefined ? {} : { types: ENTRY_TYPES.filter((type) => types.includes(type)) }),
    ...(origins === undefined ? {} : { origins: [...new Set(origins)].sort() }),
  };
  return Object.keys(access).length === 0 ? undefined : access;
}

/** Whether everything that `inner` lets somebody read is also within `outer`. */
export function isWithin(inner: ReadLimits, outer: ReadLimits): boolean {
  const fits = (wanted: readonly string[] | undefined, granted: readonly string[] | undefined): boolean =>
    granted === undefined || (wanted?.every((each) => granted.includes(each)) ?? false);
  return fits(inner.types, outer.types) && fits(inner.origins, outer.origins);
}

function common<T>(lists: readonly (readonly T[] | undefined)[]): readonly T[] | undefined {
  const [first, ...others] = lists.filter((list) => list !== undefined);
  const shared = first?.filter((each) => others.every((list) => list.includes(each)));
  // Access to nothing cannot be expressed.
  return shared?.length === 0 ? first : shared;
}

/** The limits that hold for somebody to whom all of these limits apply. */
export function intersectLimits(all: readonly ReadLimits[]): ClientAccess | undefined {
  return normalizeAccess({
    types: common(all.map(({ types }) => types)),
    origins: common(all.map(({ origins }) => origins)),
  });
}

/** A key that is the same for equal access; '' = no limits. */
export function accessKey(access: ClientAccess | undefined): string {
  const normal = normalizeAccess(access ?? {});
  return normal === undefined ? '' : JSON.stringify(normal);
}

/** For example `types: decision, task; origins: alpha`; '' = no limits. */
export function formatReadLimits({ types, origins }: ClientAccess): string {
  const parts = [
    types === undefined ? undefined : `types: ${types.join(', ')}`,
    origins === undefined ? undefined : `origins: ${origins.join(', ')}`,
  ];
  return parts.filter((part) => part !== undefined).join('; ');
}

/** @param clientId public part of the client's token */
export function formatPendingApproval(clientId: string): string {
  return `This client waits for the operator's approval: it can publish, but not read (to approve it, on the hub's machine: ctx hub client approve ${clientId}).`;
}
