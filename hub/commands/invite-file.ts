/** Reads the list of users for `ctx hub invite --from`. */

import { decodeLeniently } from '../../core/base/decode';
import { HubError } from '../../core/base/errors';
import { parseSpreadsheet, type SheetLayout } from '../../core/machine/command-line/spreadsheet';
import { isPersonName, isRole } from '../../core/model/protocol/roles';

const MAX_INVITEES = 1_000;

const isRoleName = (cell: string): boolean => isRole(cell.toLowerCase());

const LAYOUT: SheetLayout = {
  // A directory export often has both a user name and a full name.
  keyHeaders: ['username', 'login', 'handle', 'benutzername', 'name', 'names', 'user', 'users', 'person', 'people'],
  valueHeader: /^(?:ctx|hub|user)?(?:roles?|rolle|rôle|rol|permissions?|access)$/,
  expectedColumns: '"name" and "role"',
  isKey: isPersonName,
  isValue: isRoleName,
};

interface Invitee {
  readonly line: number;
  /** Empty if the row has no name. */
  readonly name: string;
  /** The role in lowercase, which may be invalid. */
  readonly role: string | undefined;
}

/** @throws HubError if the file can't be understood, so that nobody is invited from it */
export function parseInviteFile(bytes: Uint8Array, file: string): readonly Invitee[] {
  // An invalid byte is an error only in a column that is used.
  const records = parseSpreadsheet(decodeLeniently(bytes), file, LAYOUT);
  if (records.length > MAX_INVITEES) throw new HubError('usage', `${file} has more than ${MAX_INVITEES} names.`);
  return records.map(({ line, key, values }) => {
    const roles = values.map((value) => value.toLowerCase().replace(/^"(.*)"$/, '$1'));
    if (new Set(roles.filter(isRole)).size > 1)
      throw new HubError('bad_data', `${file}: line ${line} has more than one role. Keep one.`);
    return { line, name: key, role: roles.find(isRole) ?? roles[0] };
  });
}
