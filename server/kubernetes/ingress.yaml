# Makes the nodes reachable from outside of Kubernetes, with TLS. The annotations are those of the NGINX Ingress Controller of F5
# (`nginx.org/…`); other controllers ignore them and have their own.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: instaface
  labels: { app: instaface }
  annotations:
    nginx.org/websocket-services: instaface
    # Close a connection after an hour without data. Nodes send data every 12 s, so this only closes connections to nodes that are gone.
    nginx.org/proxy-read-timeout: 1h
    nginx.org/proxy-send-timeout: 1h
    # Pass on the results of subscriptions at once.
    nginx.org/proxy-buffering: 'False'
    # The schema limits the size of a file, to 1 GiB at most.
    nginx.org/client-max-body-size: 1025m
    # Pass an upload on at once, since its token may expire before its end, and wait for slow downloads. The controller
    # refuses this Ingress unless it runs with -enable-snippets. Without that flag, move the two lines to the key
    # `location-snippets` of its ConfigMap.
    nginx.org/location-snippets: |
      proxy_request_buffering off;
      send_timeout 30m;
spec:
  ingressClassName: nginx
  tls:
    - { hosts: [graph.example.com], secretName: instaface-tls }
  rules:
    - host: graph.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: instaface, port: { name: clients } } }
