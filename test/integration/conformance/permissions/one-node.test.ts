/** Runs the permissions table (T24) against a single hub. The cluster and PostgreSQL suites run the same table. */

import { onLayout } from '../../../support/deployments';
import { rightsTable } from '../../../support/permissions-table';

onLayout('T24: roles, limits and routes', 'one node', rightsTable);
