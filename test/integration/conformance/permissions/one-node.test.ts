/** T24 for a single hub. The same table for a cluster and for PostgreSQL is in their suites. */
import { onLayout } from '../../../support/deployments';
import { rightsTable } from '../../../support/permissions-table';

onLayout('T24: roles, limits and routes', 'one node', rightsTable);
