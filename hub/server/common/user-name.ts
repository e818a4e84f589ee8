/** Validates the name that an operator chooses for a user. */

import { HubError } from '../../../core/base/errors';
import { isPersonName, RESERVED_NAMES } from '../../../core/model/protocol/roles';

export function checkUserName(name: string): void {
  if (RESERVED_NAMES.has(name)) {
    throw new HubError('invalid', `"${name}" is reserved for the hub's operator. Choose another name.`);
  }
  if (isPersonName(name)) return;
  throw new HubError(
    'invalid',
    'A user name must have 1 to 64 characters (a-z 0-9 . _ -) and start with a letter or digit, such as ada.',
  );
}
