import type { Rule } from '../../../core/rules/formats/model';
import { sanitizeBlock } from '../../common/output';

/** Returns the lines of a rule's text, made safe for a terminal. */
export const formatRuleBody = ({ body }: Rule): string[] =>
  body === '' ? [] : sanitizeBlock(body).replaceAll('\t', '    ').split('\n');
