/**
 * The ID that a client gives a note. A note's line shares its IDs with the entries of another project, so it has a form
 * that none of them has. Otherwise, a reply could take the ID of an entry before that is shared.
 */

export const toNoteId = (uuid: string): string => `note-${uuid}`;

export const isNoteId = (id: string): boolean => /^note-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id);
