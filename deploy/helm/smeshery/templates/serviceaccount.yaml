{{- include "smeshery.account" (dict "root" . "objectName" (include "smeshery.serviceAccount" .) "w" .Values.serviceAccount) }}
