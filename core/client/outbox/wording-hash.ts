/** Hashes what an entry says, apart from its formatting, comments and status. */

import { omitStatus } from '../../documents/records/writing/edit-status';
import { sha256Hex } from '../../machine/files/sha256';
import { removeEntryComments } from '../../model/context-files/comments';
import { toLf } from '../../model/context-files/fields';
import { removeFormatting } from '../../model/context-files/formatting';
import { stripFields } from './strip-fields';

export const hashContentWording = (content: string): string =>
  sha256Hex(stripFields(removeEntryComments(content), ['status', 'confirmed']));

/**
 * Hashes the whole file of an ADR or a rule. The result may change between releases, which at worst holds a queued
 * version whose file was only reformatted.
 */
export const hashFileWording = (text: string): string =>
  sha256Hex(removeFormatting(omitStatus(removeEntryComments(toLf(text)))));
