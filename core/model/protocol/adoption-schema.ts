/**
 * The data in an adoption entry (docs/reference/protocol/entries.md#adoption). Parsing limits and escapes the text that
 * is displayed.
 */

import * as z from 'zod';
import { toSingleLine } from '../entry/untrusted-text';

export const ADOPTION_FORMAT_VERSION = 1;
export const MAX_ADOPTION_TEXT_LENGTH = 1000;
const MAX_VERSION_LENGTH = 40;
/** No valid project has more rules or exceptions than this. */
const MAX_ITEMS = 2000;

const singleLineSchema = (maxLength = MAX_ADOPTION_TEXT_LENGTH) =>
  z.string().transform((text) => toSingleLine(text, maxLength));

const exceptionSchema = z.object({
  rule: z.string(),
  reason: singleLineSchema(),
  paths: z.array(singleLineSchema()).max(MAX_ITEMS),
  until: z.iso.date().nullable(),
  override: z.boolean(),
});

export const adoptionSchema = z.object({
  adoption: z.literal(ADOPTION_FORMAT_VERSION),
  kind: z.enum(['hub', 'git']),
  source: singleLineSchema().refine((source) => source !== ''),
  version: singleLineSchema(MAX_VERSION_LENGTH),
  folder: z.string().nullable(),
  only: z.array(z.string()),
  rules: z.array(z.string()).max(MAX_ITEMS),
  exceptions: z.array(exceptionSchema).max(MAX_ITEMS),
});
