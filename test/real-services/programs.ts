/** Finds the programs that scripts/programs/real-services.mjs installs. */

export const KEYCLOAK_HOME = process.env['CTX_KEYCLOAK'] ?? '';
export const hasServicePrograms = KEYCLOAK_HOME !== '';
/** The end of a suite's title, which explains why the suite is skipped. */
export const SERVICES_HINT = hasServicePrograms
  ? ''
  : ' (run "node scripts/programs/real-services.mjs" as root on Debian)';
