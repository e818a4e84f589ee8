/**
 * What readers are told about a "held" file: one that has changed in the repository, but whose change the hub's mirror
 * couldn't publish. Readers learn only that the entry may be out of date. The reason is only for operators.
 */

/** `unpublished` means that the file is merged, but readers have at most a draft of it. */
export const HELD_STATES = ['changed', 'missing', 'unreadable', 'unpublished'] as const;
export type HeldState = (typeof HELD_STATES)[number];

/**
 * By `<project>/<ID>`. The ID is that of the version that readers have, so the warning ends when they get a newer one.
 */
export type HeldFiles = Readonly<Record<string, HeldState>>;

export const HELD_LABELS: Readonly<Record<HeldState, string>> = {
  changed: 'file has changed',
  missing: 'file is missing',
  unreadable: 'may be out of date',
  unpublished: 'not published',
};

export const HELD_TEXTS: Readonly<Record<HeldState, string>> = {
  changed: "Its file has changed, but the hub hasn't published the change, so the shared text may be out of date.",
  missing: 'Its file is missing from the repository, so this may no longer apply.',
  unreadable: 'The hub can no longer read it from its file, so the shared text may be out of date.',
  unpublished: "Its file is merged, but the hub hasn't published it, so any shared text may be out of date.",
};
