/** This package handles the APIs for ACLs, SCRAM credentials, quotas and delegation tokens. */
package milena.kafka.api.user;
