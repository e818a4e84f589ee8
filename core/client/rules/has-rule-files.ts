/** Lets commands skip loading the rule engine in a project without rules. */

import fs from 'node:fs';
import path from 'node:path';
import { RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';

export const hasRuleFiles = (root: string): boolean =>
  [RULES_DIR, RULES_CONFIG_FILE].some((name) => fs.existsSync(path.join(root, name)));
